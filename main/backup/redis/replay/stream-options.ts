// Two options of XADD and XTRIM are replicated, but cannot be replayed. With IDMP, the replica finds the duplicates itself, by ids that expire
// by its own clock. And an approximate trim becomes an exact one that still has its LIMIT, which a spare server refuses from a client.

export const STREAM_WRITES = ['XADD', 'XTRIM'];
export const IDMP_SINCE_VERSION = '8.6';

/** The number of words of each option. The first word that is none of them is the entry's id. */
const KEPT = new Map(Object.entries({ NOMKSTREAM: 1, KEEPREF: 1, DELREF: 1, ACKED: 1, MAXLEN: 2, MINID: 2 }));
const REMOVED = new Map(Object.entries({ LIMIT: 2, IDMPAUTO: 2, IDMP: 3 }));

/** The command without those options. Null for a duplicate, to which the primary gave no id. */
export function replayableStreamWrite(words: readonly Buffer[], at = 2): readonly Buffer[] | null {
  const option = String(words[at]).toUpperCase();
  const [kept, removed] = [KEPT.get(option), REMOVED.get(option)];
  if (removed) return replayableStreamWrite(words.toSpliced(at, removed), at);
  if (!kept) return option === '*' ? null : words;
  const hasOperator = /^[=~]$/.test(String(words[at + 1]));
  return replayableStreamWrite(words, at + kept + Number(hasOperator));
}
