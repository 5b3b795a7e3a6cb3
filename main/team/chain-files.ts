// The files of a chain in a store. A console packs its older batches into larger files, so that one listing shows all consoles however long
// the history is. Which files a chain has follows from its length alone, so any process can complete or repair a store. Pure.

export const HISTORY_FOLDER = 'history';
export const MAX_FILE_BYTES = 256 * 1024 * 1024;

/** Batches in a file, the largest first. */
const PACK_SIZES = [1024, 32];
/** A longer stretch stays in smaller files. */
const MAX_PACK_BYTES = 16 * 1024 * 1024;

export interface BatchRange {
  readonly first: number;
  readonly last: number;
}

export interface ChainFile extends BatchRange {
  readonly name: string;
  readonly consoleId: string;
  /** The beginning of the last batch's hash. Two copies of one data folder therefore never overwrite each other's files. */
  readonly mark: string;
}

const NAME = /^([0-9a-f]{20})\.(\d{8})-(\d{8})\.([0-9a-f]{8})\.jsonl$/;

export const markOf = (hash: string): string => hash.slice(0, 8);

export function chainFileName(consoleId: string, { first, last }: BatchRange, lastHash: string): string {
  const padded = (number: number): string => String(number).padStart(8, '0');
  return `${consoleId}.${padded(first)}-${padded(last)}.${markOf(lastHash)}.jsonl`;
}

/** By console, in the order of their batches. Other names, such as the temporary files of a write, are left out. */
export function chainFilesAmong(names: Iterable<string>): ReadonlyMap<string, readonly ChainFile[]> {
  const files = [...names].sort().flatMap((name): ChainFile[] => {
    const [, consoleId, from, to, mark] = NAME.exec(name) ?? [];
    const [first, last] = [Number(from), Number(to)];
    const isRange = first >= 1 && last >= first && last - first < PACK_SIZES[0]!;
    return isRange ? [{ name, consoleId: consoleId!, first, last, mark: mark! }] : [];
  });
  return Map.groupBy(files, ({ consoleId }) => consoleId);
}

/** The ranges of the files that hold a chain of `count` batches. */
export function rangesOfChain(count: number, bytesIn: (range: BatchRange) => number): readonly BatchRange[] {
  const ranges: BatchRange[] = [];
  for (let first = 1; first <= count; first = ranges.at(-1)!.last + 1) {
    const packs = PACK_SIZES.filter((size) => (first - 1) % size === 0).map((size) => ({
      first,
      last: first + size - 1,
    }));
    ranges.push(packs.find((pack) => pack.last <= count && bytesIn(pack) <= MAX_PACK_BYTES) ?? { first, last: first });
  }
  return ranges;
}

/** One text for each batch that the name promises. A missing one is empty. */
export function linesOfFile({ first, last }: BatchRange, content: Buffer): readonly string[] {
  const lines = content.toString().split('\n');
  return Array.from({ length: last - first + 1 }, (_, index) => lines[index] ?? '');
}
