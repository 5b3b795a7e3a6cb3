export const PROGRAMS: { readonly command: string; readonly desktop: string };
export const HOLDERS: string;
export function buildFolderOf(root: string): string;
export function findEngine(
  root: string,
  program: keyof typeof PROGRAMS,
  node: string,
): { readonly file: string; readonly compileCache: string | undefined };
