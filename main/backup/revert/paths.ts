// A path names a part of a document or key. It is a string, so that it can be a key of a map and a parent is a prefix of its children.

export type FieldPath = string;

export const ROOT_FIELD_PATH: FieldPath = '';

export function toFieldPath(...names: readonly string[]): FieldPath {
  return names.reduce((path, name) => `${path}${JSON.stringify(name)},`, ROOT_FIELD_PATH);
}

export function splitFieldPath(path: FieldPath): readonly string[] {
  return JSON.parse(`[${path.slice(0, -1)}]`) as string[];
}

export function pathsOverlap(a: FieldPath, b: FieldPath): boolean {
  return a.startsWith(b) || b.startsWith(a);
}
