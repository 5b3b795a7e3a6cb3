// File names that mean something else on Windows or macOS than on Linux.

import { currentOs } from './system.ts';

/** Microsoft's "Naming Files, Paths, and Namespaces": reserved characters, a dot or space at the end, and the first letter of a device name. */
const RESERVED_ON_WINDOWS =
  /[<>:"\\|?*]|[^ -\u{10ffff}]|[. ]$|^(?=(?:con|prn|aux|nul|(?:com|lpt)[1-9¹²³])(?:\.|$))./giu;

/** Percent-escapes what this system does not allow in one file name. Only Windows has such rules. */
export function escapeFileName(name: string): string {
  if (currentOs.isPosix) return name;
  return name.replaceAll(RESERVED_ON_WINDOWS, (each) => `%${Buffer.from(each).toString('hex').toUpperCase()}`);
}

/** False if this system cannot create a file of that name. Node reaches Windows' other reserved names through the `\\?\` prefix. */
export function isValidFileName(name: string): boolean {
  return currentOs.isPosix || !/[<>:"\\|?*]|[^ -\u{10ffff}]/u.test(name);
}

/** Equal for names that may be one file: the usual disks of Windows and macOS ignore case, and macOS also ignores Unicode normalisation. */
export function caseFoldFileName(name: string): string {
  return name.normalize('NFC').toUpperCase();
}

/** What Finder and Explorer leave in folders that somebody looks at, also on the shares of a Linux server. `._name` holds attributes of `name`. */
export function isFileManagerFile(name: string): boolean {
  return /^(?:\.DS_Store|\._.+|Thumbs\.db|desktop\.ini)$/i.test(name);
}
