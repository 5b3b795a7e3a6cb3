// How many elements a typed command would read. Redis serves nobody else meanwhile, and only the start of a long reply is shown.

import type { RedisCommand } from '../redis-access.ts';

/** Redis needs about 30 ms for so many. */
export const MOST_ELEMENTS_READ = 25_000;

interface ReadSize {
  /** Each counts the elements of one key. */
  readonly counts: readonly RedisCommand[];
  /** How many of them the command reads at most. */
  bound(elements: number): number;
}

const BY_SCORE = /^Z(?:REV)?RANGEBY(SCORE|LEX)$/;

/** Null if the size of its keys does not matter, or if Marsad cannot tell. */
export function readSizeOf(command: RedisCommand): ReadSize | null {
  const words = command.map((word) => String(word).toUpperCase());
  const [[name = ''], [, key = '', from = '', to = '']] = [words, command];
  const option = (word: string, at = 1): number => {
    const value = words.lastIndexOf(word) > 1 ? Number(words[words.lastIndexOf(word) + at]) : -1;
    return value >= 0 ? value : Infinity;
  };
  const of = (counter: string, keys: RedisCommand, most = Infinity): ReadSize => ({
    counts: keys.map((each) => [counter, each]),
    bound: (elements) => Math.min(elements, most),
  });
  const by =
    BY_SCORE.exec(name)?.[1] ?? (name === 'ZRANGE' ? /\bBY(SCORE|LEX)\b/.exec(words.slice(4).join(' '))?.[1] : '');
  if (by) {
    const range = name.startsWith('ZREV') || words.slice(4).includes('REV') ? [to, from] : [from, to];
    return { ...of('', [], option('LIMIT', 2)), counts: [[by === 'LEX' ? 'ZLEXCOUNT' : 'ZCOUNT', key, ...range]] };
  }
  if (/^(?:L|Z|ZREV)RANGE$/.test(name)) {
    const rankOf = (word: unknown, elements: number): number => Number(word) + (Number(word) < 0 ? elements : 0);
    const bound = (all: number): number => Math.min(all, rankOf(to, all) + 1) - Math.max(0, rankOf(from, all));
    return { ...of(name === 'LRANGE' ? 'LLEN' : 'ZCARD', [key]), bound };
  }
  if (/^H(?:GETALL|KEYS|VALS)$/.test(name)) return of('HLEN', [key]);
  if (/^S(?:MEMBERS|UNION)$/.test(name)) return of('SCARD', command.slice(1));
  if (name === 'SDIFF') return of('SCARD', [key]);
  if (/^Z(?:UNION|DIFF)$/.test(name)) return of('ZCARD', command.slice(2, 2 + Number(key)));
  // Nothing counts the entries between two ids, so only a range that is open at one end counts as large.
  const isOpen = [from, to].some((end) => /^[-+]$/.test(String(end)));
  return /^X(?:REV)?RANGE$/.test(name) && isOpen ? of('XLEN', [key], option('COUNT')) : null;
}
