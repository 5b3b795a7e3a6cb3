// A socket for questions about very many keys: their names, sizes, types and expiry. It can send nothing else, so it needs no permit.
// A script that does the same on the server was tried: it takes the server longer than these commands, and not everybody may run one.

import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { isRedisError, toRedisError } from '../errors.ts';
import { PackedKeyNames } from '../keys/key-names.ts';
import { scanPages } from '../keys/scan-pages.ts';
import type { KeyMetadata, KeyScanPipe, RedisCommand, RedisPipeOptions, RedisSocketOptions } from '../redis-access.ts';
import { openPipelineSocket } from './command-pipe.ts';
import { KeyScanReplyReader, type KeyScanReply } from './key-replies.ts';
import { KeyCommandEncoder } from './key-questions.ts';
import { encodeRespCommand, encodeRespCommands, RespErrorReply } from './resp.ts';
import { createOwnTrafficMarker, OWN_TRAFFIC_MARKER_COMMAND } from './work-mark.ts';

/** What a node answers about a key that has moved away. */
const ELSEWHERE = ['MOVED', 'ASK', 'TRYAGAIN'];
const SILENCE_MS = 10_000;
const MAX_SIZES = 1000;

/** On a replica it reads what the replica holds. Rejects with an AppError. */
export async function openKeyScanPipe(
  place: RedisSocketOptions,
  role: RedisNode['role'],
  lifetime: Lifetime,
  { silenceMs = SILENCE_MS }: RedisPipeOptions = {},
): Promise<KeyScanPipe> {
  const pipe = await openPipelineSocket<KeyScanReply>(place, {
    safety: { permit: () => undefined },
    lifetime,
    reader: new KeyScanReplyReader(),
    silenceMs,
  });
  const questions = new KeyCommandEncoder();
  const sizes = new Map<number, KeyMetadata>();
  const refused = ({ message }: RespErrorReply): Error => toRedisError(new Error(message), place);
  if (role === 'replica') {
    const [answer] = await pipe.exchange(encodeRespCommand(['READONLY']), 1);
    // Without it a replica of a cluster sends every question to its primary, as if it had no keys.
    if (answer instanceof RespErrorReply && !isRedisError(answer, 'no-cluster', 'withheld')) {
      pipe.close();
      throw refused(answer);
    }
  }

  async function ask(commands: readonly RedisCommand[]): Promise<readonly KeyScanReply[]> {
    if (commands.length === 0) return [];
    const replies = await pipe.exchange(encodeRespCommands(commands), commands.length);
    for (const reply of replies) if (reply instanceof RespErrorReply) throw refused(reply);
    return replies;
  }

  const markWork = createOwnTrafficMarker(() => ask([[OWN_TRAFFIC_MARKER_COMMAND]]));

  async function figuresOf(question: 'frequency' | 'idleTime', names: readonly PackedKeyNames[], every = 1) {
    const first = Math.floor(Math.random() * every);
    let count = 0;
    for (const some of names)
      for (let index = 0; index < some.length; index += 1, count += 1)
        if (count % every === first) questions.add(question, some, index);
    const figures = new Array<number | null>(count).fill(null);
    for (const [index, reply] of (await questions.sendTo(pipe)).entries())
      if (typeof reply === 'number') figures[first + index * every] = reply;
    return figures;
  }

  /** Millions of keys have few sizes: one object for each of them spares most of the memory that a scan goes through. */
  function onlySize(bytes: number): KeyMetadata {
    const known = sizes.get(bytes);
    if (known) return known;
    const facts: KeyMetadata = { bytes, type: null, ttlMs: null };
    if (sizes.size < MAX_SIZES) sizes.set(bytes, facts);
    return facts;
  }

  /** Null for a key that has moved away. */
  function known(reply: KeyScanReply | undefined): KeyScanReply | undefined {
    if (!(reply instanceof RespErrorReply)) return reply;
    if (ELSEWHERE.includes(reply.word)) return null;
    throw refused(reply);
  }

  return {
    size: async () => Number((await ask([['DBSIZE']]))[0]),
    pages: (from, count) => scanPages(async (scan) => (await ask([scan]))[0], { from, count }),
    async countsOf(slots) {
      const counts = await ask(slots.map((slot) => ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)]));
      return counts.map(Number);
    },
    async namesIn(slots) {
      const lists = await ask(
        slots.map(({ slot, count }) => ['CLUSTER', 'GETKEYSINSLOT', String(slot), String(count)]),
      );
      return lists.map(namesIn);
    },
    async factsOf(names, every = 1) {
      // Another one each time: what repeats in the names must not decide which are asked.
      const first = Math.floor(Math.random() * every);
      let count = 0;
      for (const some of names) {
        for (let index = 0; index < some.length; index += 1) {
          questions.add('size', some, index);
          if (count % every === first) {
            questions.add('type', some, index);
            questions.add('expiry', some, index);
          }
          count += 1;
        }
      }
      const replies = await questions.sendTo(pipe);
      const facts = new Array<KeyMetadata | null>(count);
      let at = 0;
      for (let index = 0; index < count; index += 1) {
        const bytes = known(replies[at]);
        at += 1;
        facts[index] = typeof bytes === 'number' ? onlySize(bytes) : null;
        if (index % every !== first) continue;
        facts[index] = metadataOf(bytes, known(replies[at]), known(replies[at + 1]));
        at += 2;
      }
      return facts;
    },
    async unsizedFactsOf(names) {
      // Without MEMORY USAGE beside them, these lookups would pass for an application's.
      markWork();
      for (const some of names) {
        for (let index = 0; index < some.length; index += 1) {
          questions.add('type', some, index);
          questions.add('expiry', some, index);
        }
      }
      const replies = (await questions.sendTo(pipe)).map(known);
      return Array.from({ length: replies.length / 2 }, (_, at) => metadataOf(0, replies[2 * at], replies[2 * at + 1]));
    },
    async sizesOf(names, isExact) {
      for (const some of names)
        for (let index = 0; index < some.length; index += 1) questions.add(isExact ? 'exactSize' : 'size', some, index);
      return (await questions.sendTo(pipe)).map(known).map((bytes) => (typeof bytes === 'number' ? bytes : null));
    },
    frequenciesOf: (names) => figuresOf('frequency', names),
    async idleTimesOf(names, every) {
      const seconds = await figuresOf('idleTime', names, every);
      return seconds.map((each) => (each === null ? null : each * 1000));
    },
    close: pipe.close,
  };
}

/** Null if the key is gone, or has moved to another node. */
function metadataOf(bytes: unknown, type: unknown, ttlMs: unknown): KeyMetadata | null {
  return typeof bytes === 'number' && typeof type === 'string' && typeof ttlMs === 'number' && ttlMs !== -2
    ? { bytes, type, ttlMs: ttlMs < 0 ? null : ttlMs }
    : null;
}

function namesIn(reply: KeyScanReply | undefined): PackedKeyNames {
  return reply instanceof PackedKeyNames ? reply : PackedKeyNames.of();
}
