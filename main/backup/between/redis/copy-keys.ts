// Copies keys from another deployment by SCAN, DUMP and RESTORE. A value is rewritten if the target's version cannot read it. After a break
// the scan goes on at the last cursor up to which the target has answered.

import { buffer } from 'node:stream/consumers';
import { formatAddress } from '../../../../shared/address.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { appError } from '../../../kit/app-error.ts';
import { trackBufferBytesForGc } from '../../../kit/garbage.ts';
import type { KeyPattern } from '../../../servers/redis/keys/key-pattern.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import { respCommandHeader } from '../../../servers/redis/wire/command-writer.ts';
import { RespErrorReply } from '../../../servers/redis/wire/resp.ts';
import type { StreamedBulkReply } from '../../../servers/redis/wire/stream-reply.ts';
import type { RunContext } from '../../context.ts';
import { canServerReadRdbType, restorePayloadVersion } from '../../../servers/redis/rdb/older-form.ts';
import { DUMP_PAYLOAD_OVERHEAD_BYTES, restoreCommandParts } from '../../../servers/redis/rdb/restore-payload.ts';
import { KeyCommandBatcher } from '../../redis/restore/key-batches.ts';
import { printableKeyName, shortRedisErrorMessage } from '../../redis/restore/keys.ts';
import {
  MAX_REWRITTEN_BYTES,
  restoreKeyCommand,
  stoppingWriteError,
  valueForTarget,
} from '../../redis/restore/restore-keys.ts';
import { readRestoreTargetLimits, readTargetRdbFormat } from '../../redis/restore/target.ts';
import { valueParts } from '../../redis/values/dump-digest.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';
import type { RescueSource } from '../../take/rescue-backup.ts';
import type { DatabasePair } from './compare-keys.ts';
import { batchesBySize, keyPatternsOf, keysMatching, type KeyReader } from './key-reader.ts';

export interface KeysCopy {
  readonly context: RunContext;
  readonly source: KeyReader;
  readonly databases: DatabasePair;
  readonly isChosen: KeyPattern;
}

export interface UncopiedKeys {
  /** `form`: the target's version has no such value. `large`: it takes no value of that size. `refused`: `detail` has its words. */
  readonly why: 'form' | 'large' | 'refused';
  readonly detail: string;
  readonly keys: number;
  readonly example: string;
}

export interface CopiedKeys {
  readonly copied: number;
  /** They existed on the target, and were left alone. */
  readonly kept: number;
  readonly left: readonly UncopiedKeys[];
}

interface Checkpoint extends CopiedKeys {
  /** A cursor means nothing to another process. */
  readonly process: string;
  readonly cursor: string;
}

const CHECKPOINT_EVERY_MS = 1000;
const MAX_REASONS = 20;
const UNLINK = respCommandHeader('UNLINK', 2);

/** One result for each primary of the source. */
export async function copyKeysFrom(
  copy: KeysCopy,
  replaces: boolean,
  onKeys: (keys: number) => void,
): Promise<readonly CopiedKeys[]> {
  const results: CopiedKeys[] = [];
  for (const node of copy.source.nodes) results.push(await copyNode(copy, node, replaces, onKeys));
  return results;
}

async function copyNode(
  { context, source, databases: [from, database], isChosen }: KeysCopy,
  node: KeyReader['nodes'][number],
  replaces: boolean,
  onKeys: (keys: number) => void,
): Promise<CopiedKeys> {
  const redis = context.redis!;
  const [form, sourceForm, { pieceBytes }, info] = await Promise.all([
    readTargetRdbFormat(redis),
    readTargetRdbFormat(source.redis),
    readRestoreTargetLimits(redis),
    source.redis.command(node.id, ['INFO', 'server']),
  ]);
  const process = parseInfo(String(info)).get('run_id') ?? '';
  const journalled = journalKey<Checkpoint>(`copying ${node.id} ${from}`);
  const saved = context.recorded(journalled);
  const checkpoint = process !== '' && saved?.process === process ? saved : undefined;
  let { copied, kept, left }: CopiedKeys = checkpoint ?? { copied: 0, kept: 0, left: [] };
  onKeys(copied + kept);
  if (checkpoint?.cursor === '0') return checkpoint;

  const leave = (why: UncopiedKeys['why'], detail: string, key: Buffer): void => {
    const known = left.find((each) => each.why === why && (each.detail === detail || left.length >= MAX_REASONS));
    const first = { why, detail, keys: 1, example: printableKeyName(key) };
    left = known ? left.map((each) => (each === known ? { ...each, keys: each.keys + 1 } : each)) : [...left, first];
  };
  const batches = await KeyCommandBatcher.create<null>({ ...context, redis }, (reply, _note, key) => {
    if (!(reply instanceof RespErrorReply)) copied += 1;
    else if (reply.word === 'BUSYKEY') kept += 1;
    else if (stoppingWriteError(reply, key())) throw stoppingWriteError(reply, key());
    else leave('refused', shortRedisErrorMessage(reply), key());
  });
  const send = (key: Buffer, expiresAtMs: number | null, dump: Buffer): Promise<void> | void => {
    const value = valueForTarget(form, new RedisValue(dump).encoding);
    if (value === null) return leave('form', form!.name, key);
    if (value.value.length + DUMP_PAYLOAD_OVERHEAD_BYTES > pieceBytes) return leave('large', '', key);
    return batches.add(restoreKeyCommand({ key, database, expiresAtMs, replaces }, value, null));
  };
  const sendLarge = async (key: Buffer, expiresAtMs: number | null, { bytes, parts }: StreamedBulkReply) => {
    if (bytes > pieceBytes) return leave('large', '', key);
    const rest = parts[Symbol.asyncIterator]();
    const first: Buffer = (await rest.next()).value;
    // A payload tells its version only at its end.
    const [type, written] = [first[0]!, sourceForm?.rdbVersion];
    if (written === undefined || (form !== null && !canServerReadRdbType(type, written, form))) {
      if (bytes > MAX_REWRITTEN_BYTES) return leave('form', form?.name ?? '', key);
      return send(key, expiresAtMs, Buffer.concat([first, await buffer({ [Symbol.asyncIterator]: () => rest })]));
    }
    const command = { key, type, rdbVersion: restorePayloadVersion(type, written), expiresAtMs, replaces };
    let isSent = false;
    const commandParts = (): AsyncIterable<Buffer> => {
      if (isSent) throw appError('unreachable', 'between.large-key-cut-off', { key: printableKeyName(key) });
      isSent = true;
      const value = valueParts(first.subarray(1), rest, bytes);
      return restoreCommandParts(command, bytes - DUMP_PAYLOAD_OVERHEAD_BYTES, value);
    };
    await batches.finish();
    await batches.sendLarge({ key, database, note: null, parts: commandParts });
  };

  try {
    let savedMs = performance.now();
    for await (const { keys, cursor } of source.pages(node, from, isChosen, { from: checkpoint?.cursor })) {
      await context.untilContinued();
      for (const { batch, isLarge } of batchesBySize(keys, await source.sizes(from, keys)))
        for (const [index, stored] of (await source.read(from, batch, !isLarge)).entries()) {
          if (stored === null) continue;
          const [key, { expiresAtMs, dump }] = [batch[index]!, stored];
          trackBufferBytesForGc(dump?.length ?? 0);
          const sending = dump
            ? send(key, expiresAtMs, dump)
            : source.dumpLarge(from, key, async (reply) => reply && sendLarge(key, expiresAtMs, reply));
          if (sending) await sending;
        }
      onKeys(keys.length);
      if (cursor !== '0' && performance.now() - savedMs < CHECKPOINT_EVERY_MS) continue;
      await batches.finish();
      await context.record(journalled, { copied, kept, left, process, cursor });
      savedMs = performance.now();
    }
    return { copied, kept, left };
  } finally {
    await batches.close();
  }
}

/** Removes the chosen keys of the target that the source does not have. Returns how many. */
export async function removeKeysNotInSource(
  { context, source, databases: [from, database], isChosen }: KeysCopy,
  target: KeyReader,
): Promise<number> {
  let removed = 0;
  const batches = await KeyCommandBatcher.create<null>({ ...context, redis: context.redis! }, (reply, _note, key) => {
    if (!(reply instanceof RespErrorReply)) return void (removed += Number(reply));
    const refusal = { of: printableKeyName(key()), messageOf: shortRedisErrorMessage(reply) };
    throw stoppingWriteError(reply, key()) ?? appError('blocked', 'backup.redis-did-not-take', refusal);
  });
  try {
    for (const node of target.nodes)
      for await (const { keys } of target.pages(node, database, isChosen, { mayRepeat: true })) {
        await context.untilContinued();
        const areInSource = await source.exist(from, keys);
        for (const key of keys.filter((_, index) => !areInSource[index]))
          await batches.add({ key, database, head: UNLINK, note: null });
      }
    await batches.finish();
    return removed;
  } finally {
    await batches.close();
  }
}

export interface KeysEstimate {
  readonly keys: number;
  readonly bytes: number;
  /** Every key was seen, so the count is exact. */
  readonly isWhole: boolean;
}

const SAMPLE_KEYS = 5000;

/** From the first pages of each node's scan. With `withinMs` of Infinity, it finds a chosen key if there is one. */
export async function estimateKeys(
  reader: KeyReader,
  database: number,
  isChosen: KeyPattern,
  withinMs = 1500,
): Promise<KeysEstimate> {
  const untilMs = performance.now() + withinMs;
  const ofNodes = reader.nodes.map(async (node): Promise<KeysEstimate> => {
    let [seen, keys, bytes] = [0, 0, 0];
    for await (const page of reader.pages(node, database, (key) => ++seen > 0 && isChosen(key))) {
      keys += page.keys.length;
      for (const size of await reader.sizes(database, page.keys)) bytes += size;
      if (page.cursor === '0' || (keys < SAMPLE_KEYS && performance.now() < untilMs)) continue;
      const scale = Number(await reader.redis.inDatabase(database).command(node.id, ['DBSIZE'])) / Math.max(1, seen);
      return { keys: Math.round(keys * scale), bytes: Math.round(bytes * scale), isWhole: false };
    }
    return { keys, bytes, isWhole: true };
  });
  return sumOfEstimates(await Promise.all(ofNodes));
}

export const sumOfEstimates = (all: readonly KeysEstimate[]): KeysEstimate =>
  all.reduce((a, b) => ({ keys: a.keys + b.keys, bytes: a.bytes + b.bytes, isWhole: a.isWhole && b.isWhole }), {
    keys: 0,
    bytes: 0,
    isWhole: true,
  });

/** The chosen keys of all primaries, for one rescue backup. */
export function chosenKeysToRescue(target: KeyReader, databases: readonly number[], patterns: string): RescueSource {
  const isChosen = keysMatching(keyPatternsOf(patterns));
  const [first, ...otherShards] = target.nodes.map((node): RescueSource => ({
    database: 'redis',
    address: formatAddress(node),
    keys: {
      serial: 0,
      isOfOwnSlots: true,
      async list(copy) {
        for (const database of databases)
          for await (const { keys } of target.pages(node, database, isChosen)) await copy(database, keys);
      },
    },
  }));
  return { ...first!, otherShards, whole: { savedKeys: patterns, savedDatabases: databases.join() } };
}
