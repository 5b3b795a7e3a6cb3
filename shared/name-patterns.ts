// Lists of names as people type them and forms tick them: `shop.orders, shop.audit_*`.

/** The words between commas, without the blanks around them. */
export function splitCommaList(list: string): readonly string[] {
  return list
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');
}

/** Any text as a part of a regular expression that matches just this text, here and in Go. */
export function escapeRegExp(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
}

/** `*` stands for any letters, and for none. */
export function matchesWildcard(pattern: string, name: string): boolean {
  const source = pattern.split('*').map(escapeRegExp).join('.*');
  return new RegExp(`^${source}$`, 's').test(name);
}
