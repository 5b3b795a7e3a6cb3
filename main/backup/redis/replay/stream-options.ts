// Redis replicates XADD and XTRIM in forms that it accepts only from a primary or an AOF: an exact trim that still has its LIMIT, and an
// explicit id that still has its IDMP. A spare server gets them from a client.

export const STREAM_WRITES = ['XADD', 'XTRIM'];

/** The number of words of each option. The first word that is none of them is the id. */
const KEPT = new Map(Object.entries({ NOMKSTREAM: 1, KEEPREF: 1, DELREF: 1, ACKED: 1, MAXLEN: 2, MINID: 2 }));
const REFUSED = new Map(Object.entries({ LIMIT: 2, IDMPAUTO: 2, IDMP: 3 }));

/** The command that gives the same entries. */
export function streamWriteForClient(words: readonly Buffer[], at = 2): readonly Buffer[] {
  const option = String(words[at]).toUpperCase();
  const [kept, refused] = [KEPT.get(option), REFUSED.get(option)];
  if (refused) return streamWriteForClient(words.toSpliced(at, refused), at);
  const hasOperator = /^[=~]$/.test(String(words[at + 1]));
  return kept ? streamWriteForClient(words, at + kept + Number(hasOperator)) : words;
}
