// What the words in the name of a key, a collection or a field say about its purpose. No library is named here: see libraries.ts.

import type { DataGroup } from '../../shared/model/apps/inventory.ts';

/** `orderItems` and `order_item` both give `order` and `item`. */
export function wordsOf(name: string): readonly string[] {
  const spaced = name.replaceAll(/(\p{Ll})(\p{Lu})/gu, '$1 $2').toLowerCase();
  return (spaced.match(/\p{L}+/gu) ?? []).map((word) => word.replace(/ies$/, 'y').replace(/(?<=[^s])s$/, ''));
}

const vocabulary = (words: string): ((name: string) => string | undefined) => {
  const known = new Set(words.split(' '));
  return (name) => wordsOf(name).find((word) => known.has(word));
};

const WAITING =
  'queue queued job task wait waiting pending processing delayed schedule scheduled retry unacked outbox dlq';
/** Each returns the word that it has found. This one is enough to take a list or a sorted set for a queue. */
export const waitingWord = vocabulary(WAITING);
/** These also occur in other data, such as `users:active`, so they count only beside a queue. */
export const queuePartWord = vocabulary(
  `${WAITING} active started wip reserved paused deferred completed finished succeeded failed dead canceled cancelled archived ` +
    'result worker heartbeat ack registry scheduler execution progress stat msg message',
);

/** A hash with such a word, named after a list, has the data of that list's jobs. */
export const jobDataWord = vocabulary('msg message job task payload');

/** `upkeep`: what workers write about themselves. `held`: jobs that a worker has taken. `done`: results and counts. */
export type QueueKeyRole = 'upkeep' | 'held' | 'done' | 'jobs';

const upkeepWord = vocabulary('worker server process scheduler binding lock mutex ping');
const queueWord = vocabulary('queue scheduled');
export const heldWord = vocabulary(
  'active wip started processing reserved unacked ack lease progress inflight intermediate',
);
const doneWord = vocabulary('completed finished succeeded processed result stat meta');

/** `isOwnPart`: the name of the queue has been cut off, so that words which people give to queues can be trusted too. */
export function queueKeyRole(name: string, isOwnPart = false): QueueKeyRole {
  if (/heartbeat|health|(?:^|:)queues$/i.test(name)) return 'upkeep';
  if (isOwnPart && /^(?:events|meta|marker|stalled|stalling|stall)\b|^stallBlock/.test(name)) return 'upkeep';
  // In `app:queue:active` people chose the last word.
  if (/(?:^|[:.])(?:queue|job)[:.][^:]*$/.test(name)) return 'jobs';
  if (upkeepWord(name) && !jobDataWord(name) && !queueWord(name)) return 'upkeep';
  return heldWord(name) ? 'held' : doneWord(name) ? 'done' : 'jobs';
}

/** The safer purpose comes first: sessions and locks are often stored through a cache, and then have both words in their name. */
const NAMED_PURPOSES = [
  ['locks', vocabulary('lock mutex lease semaphore')],
  ['sessions', vocabulary('session sess')],
  ['cache', vocabulary('cache cached')],
] as const;

/** The word "cache" is only evidence, and gives no purpose: more must show that the data can be made again. */
export function purposeByName(name: string): Pick<DataGroup, 'purpose' | 'evidence'> {
  for (const [purpose, wordIn] of NAMED_PURPOSES) {
    const detail = wordIn(name);
    // `job:cache-warm:7` is a job of the queue that warms a cache.
    if (detail !== undefined && !(purpose === 'cache' && waitingWord(name)))
      return { purpose: purpose === 'cache' ? 'unknown' : purpose, evidence: [{ kind: 'name', detail }] };
  }
  return { purpose: 'unknown', evidence: [] };
}

/** A value with a field of each kind is a session. */
export const ownerWord = vocabulary('user uid customer account member principal');
export const credentialWord = vocabulary('token csrf cookie session sid');

/** A worker writes such a field to take a document for itself. */
export const claimWord = vocabulary('lock locked lease leased claimed reserved worker visible ack heartbeat fetched');
/** Such a field says when, how often or with what a document is to be run. */
export const runWord = vocabulary('run attempt try retry retried repeat enqueued queue backoff payload');
