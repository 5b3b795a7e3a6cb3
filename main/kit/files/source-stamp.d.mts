export function stampOfSources(root: string): string;
export function stampOfFiles(files: readonly string[]): string;
