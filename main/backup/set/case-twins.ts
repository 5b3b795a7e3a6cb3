// MongoDB tells `Orders` from `orders`, and the usual disks of macOS and Windows do not. The second file then gets its name spelled with
// percent escapes, which mongorestore decodes to the same collection name.

const MAX_NAME_BYTES = 255;

/**
 * Escapes every capital letter of the collection's name, or its first letter if it has none, so names that differ only in case differ in
 * more afterwards. Null if the name has no letter or would become too long.
 */
export function caseSafeFilePath(path: string): string | null {
  const [, folder = '', stem = '', ending = ''] =
    /^(.*\/)?(.*?)((?:\.bson|\.metadata\.json)(?:\.\w+)?)$/.exec(path) ?? [];
  const units = stem.match(/%[0-9A-F]{2}|./g) ?? [];
  const hasCapitals = units.some((unit) => /^[A-Z]$/.test(unit));
  const firstLetter = units.findIndex((unit) => /^[a-z]$/.test(unit));
  const isEscaped = (unit: string, index: number): boolean =>
    hasCapitals ? /^[A-Z]$/.test(unit) : index === firstLetter;
  const escape = (letter: string): string => `%${letter.charCodeAt(0).toString(16).toUpperCase()}`;
  const other = units.map((unit, index) => (isEscaped(unit, index) ? escape(unit) : unit)).join('');
  return other === stem || Buffer.byteLength(other + ending) > MAX_NAME_BYTES ? null : folder + other + ending;
}
