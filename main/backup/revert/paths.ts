// A path names a part of a document or key. It is a string, so that it can be a key of a map and a parent is a prefix of its children.

export type Path = string;

export const ROOT: Path = '';

export function pathOf(...names: readonly string[]): Path {
  return names.reduce((path, name) => `${path}${JSON.stringify(name)},`, ROOT);
}

export function namesIn(path: Path): readonly string[] {
  return JSON.parse(`[${path.slice(0, -1)}]`) as string[];
}

export function overlap(a: Path, b: Path): boolean {
  return a.startsWith(b) || b.startsWith(a);
}
