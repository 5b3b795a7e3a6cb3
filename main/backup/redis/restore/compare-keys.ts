// Compares a target with the keys of a set: which ones exist before a restore, and what is there after it.

import type { Clock } from '../../../../shared/clock.ts';
import type { RedisAccess } from '../../../redis/redis-access.ts';
import { ErrorReply, encodeCommand, type PlainReply } from '../../../redis/wire/resp.ts';
import { eachKey, type KeysOptions } from './each-key.ts';
import { KeyBatches } from './key-batches.ts';
import { messageOf, nameOfKey } from './keys.ts';
import { isOver } from './keys.ts';
import { appError } from '../../../kit/app-error.ts';

/** Counts keys of the set that exist now. */
export async function countExisting(
  options: KeysOptions,
): Promise<{ readonly existing: number; readonly example: string | null }> {
  let existing = 0;
  let example: string | null = null;
  const batches = await KeyBatches.create(options);
  try {
    await eachKey(options, (chosen) => {
      if (isOver(chosen, options.clock)) return undefined;
      const { key, database } = chosen;
      const onReply = (reply: PlainReply): void => {
        if (answerOf(reply) !== 1) return;
        existing += 1;
        example ??= nameOfKey(key);
      };
      return batches.add({ key, database, wire: encodeCommand(['EXISTS', key]), onReply });
    });
    await batches.finish();
    return { existing, example };
  } finally {
    await batches.close();
  }
}

export interface ComparedKeys {
  readonly compared: number;
  readonly missing: number;
  /** One of those that are missing. */
  readonly missingExample: string | null;
  readonly otherTtl: number;
  /** Values that were compared byte by byte: one key in {@link SAMPLE_EVERY}, if its kind has only one serialized form. */
  readonly sampled: number;
  readonly otherValue: number;
  readonly example: string | null;
}

export const SAMPLE_EVERY = 20;
const CLOCKS_APART_MS = 60_000;
const LARGEST_SAMPLE_BYTES = 64 * 1024;
/** RDB version and checksum at the end of a DUMP. */
export const DUMP_TAIL_BYTES = 10;
/** Strings, intsets, ziplists and listpacks give the same bytes when they are written again. Hash tables may not. */
const ONE_FORM: ReadonlySet<number> = new Set([0, 10, 11, 12, 13, 16, 17, 20]);

/** Checks for every key that it exists and expires at the same time, and for a sample that it has the same value. */
export async function compareKeys(options: KeysOptions): Promise<ComparedKeys> {
  const { clock } = options;
  let [seen, compared, missing, otherTtl, sampled, otherValue] = [0, 0, 0, 0, 0, 0];
  let example: string | null = null;
  let missingExample: string | null = null;
  const question = await expiryQuestion(options.redis, clock);
  const batches = await KeyBatches.create(options);
  try {
    await eachKey(options, (chosen) => {
      if (isOver(chosen, clock)) return undefined;
      const { key, database, expiresAtMs, type, value } = chosen;
      const askedMs = clock.now();
      const differs = (): void => void (example ??= nameOfKey(key));
      const onExpiry = (reply: PlainReply): void => {
        const answer = Number(answerOf(reply));
        if (answer === NO_KEY) {
          // The server's clock may be ahead of ours.
          if (expiresAtMs !== null && expiresAtMs <= clock.now() + CLOCKS_APART_MS) return;
          missing += 1;
          missingExample ??= nameOfKey(key);
          differs();
        } else if (!question.isAt(answer, expiresAtMs, askedMs)) {
          otherTtl += 1;
          differs();
        }
        compared += 1;
      };
      const waiting = batches.add({ key, database, wire: encodeCommand([question.command, key]), onReply: onExpiry });
      seen += 1;
      if (seen % SAMPLE_EVERY !== 1 || !ONE_FORM.has(type)) return waiting;
      if (value === null || value.length > LARGEST_SAMPLE_BYTES) return waiting;
      const expected = Buffer.concat([Buffer.of(type), value]);
      const onDump = (reply: PlainReply): void => {
        const dump = answerOf(reply);
        if (!Buffer.isBuffer(dump)) return; // gone: counted above
        sampled += 1;
        if (dump.subarray(0, dump.length - DUMP_TAIL_BYTES).equals(expected)) return;
        otherValue += 1;
        differs();
      };
      const also = batches.add({ key, database, wire: encodeCommand(['DUMP', key]), onReply: onDump });
      return waiting && also ? Promise.all([waiting, also]).then(() => undefined) : (waiting ?? also);
    });
    await batches.finish();
    return { compared, missing, missingExample, otherTtl, sampled, otherValue, example };
  } finally {
    await batches.close();
  }
}

function answerOf(reply: PlainReply): Exclude<PlainReply, ErrorReply> {
  if (!(reply instanceof ErrorReply)) return reply;
  throw appError('bad_request', 'backup.redis-answered', { messageOf: messageOf(reply) });
}

/**
 * Asks servers of any version when keys expire. PEXPIRETIME came with Redis 7. If a server may be older, PTTL and the server's clock give
 * the same answer, as exactly as one can know when the server looked.
 */
export interface ExpiryQuestion {
  readonly command: 'PEXPIRETIME' | 'PTTL';
  /** True if the answer means this expiry (null: never). `askedMs`: by our clock, before the question was sent. */
  isAt(answer: number, expiresAtMs: number | null, askedMs: number): boolean;
}

/** The answer for a key that does not exist. */
const NO_KEY = -2;
const NEVER_EXPIRES = -1;
/** A server's clock counts milliseconds. */
const TICK_MS = 2;

export async function expiryQuestion(redis: RedisAccess, clock: Clock): Promise<ExpiryQuestion> {
  const { nodes } = await redis.read();
  const primaries = Object.values(nodes).filter(({ role, presence }) => role === 'primary' && presence === 'live');
  if (primaries.every(({ version }) => Number.parseInt(version, 10) >= 7))
    return { command: 'PEXPIRETIME', isAt: (answer, expiresAtMs) => answer === (expiresAtMs ?? NEVER_EXPIRES) };
  const ahead = await Promise.all(primaries.map(({ id }) => aheadOf(redis, id, clock)));
  const least = Math.min(...ahead.map(({ leastMs }) => leastMs));
  const most = Math.max(...ahead.map(({ mostMs }) => mostMs));
  return {
    command: 'PTTL',
    isAt(answer, expiresAtMs, askedMs) {
      if (answer < 0 || expiresAtMs === null) return answer === NEVER_EXPIRES && expiresAtMs === null;
      const lookedMs = expiresAtMs - answer;
      return lookedMs >= askedMs + least - TICK_MS && lookedMs <= clock.now() + most + TICK_MS;
    },
  };
}

/** How far the server's clock is ahead of ours, as two bounds: the answer took some time. */
async function aheadOf(redis: RedisAccess, node: string, clock: Clock) {
  const beforeMs = clock.now();
  const reply = await redis.command(node, ['TIME']);
  const [seconds, micros] = Array.isArray(reply) ? reply.map(Number) : [];
  const thereMs = (seconds ?? Number.NaN) * 1000 + Math.floor((micros ?? 0) / 1000);
  return { leastMs: thereMs - clock.now(), mostMs: thereMs - beforeMs };
}
