// Copies keys from another deployment by SCAN, DUMP and RESTORE. After a break the scan resumes at the last cursor up to which the target
// has answered, unless a primary of either side has been replaced since.

import { limits } from '../../../shared/limits.ts';
import type { DataDeclaration } from '../../../shared/model/apps/inventory.ts';
import { journalKey } from '../../../shared/model/runs/journal-key.ts';
import type { Read } from '../../../shared/errors/evidence.ts';
import type { Registrations } from '../../inventory/affected/registrations.ts';
import { appError } from '../../kit/app-error.ts';
import { mapAhead } from '../../kit/at-once.ts';
import { unknownIf } from '../../kit/evidence.ts';
import { trackBufferBytesForGc } from '../../kit/garbage.ts';
import { walkingKeys, type KeyWalk } from '../../servers/redis/bulk/key-walk.ts';
import { KeyWriter, writingKeys } from '../../servers/redis/bulk/key-writer.ts';
import type { KeyWrites } from '../../servers/redis/bulk/key-writes.ts';
import { batchesBySize, type LargeStoredKey } from '../../servers/redis/bulk/node-reader.ts';
import {
  countRemoved,
  refusedKeyError,
  RefusedKeys,
  type OnWritten,
  type RefusedKeyCount,
} from '../../servers/redis/bulk/refused-keys.ts';
import { decodeDumpPayload } from '../../servers/redis/rdb/restore-payload.ts';
import { isCommandRefused } from '../../servers/redis/errors.ts';
import { HeldQueues, mayHoldJobs, redisKindOfRdbType } from '../../backup/redis-data.ts';
import type { CopySource } from '../masks/masker.ts';
import { MOST_MASKED_VALUE_BYTES } from '../masks/read-all.ts';
import type { CopyContext, Side } from '../side.ts';
import { findChosenKeys, keysMatching, type DatabasePair } from './choose-keys.ts';
import { copyLargeKey } from './copy-named-keys.ts';

export interface KeysCopy {
  readonly context: CopyContext;
  readonly source: CopySource;
  readonly databases: readonly DatabasePair[];
  readonly patterns: readonly string[];
  /** By the target's databases. They are copied last, in the order of a restore. */
  readonly queues?: readonly DataDeclaration[];
  /** These keys are not copied. */
  readonly registrations?: Registrations | undefined;
}

export interface CopiedKeys {
  /** The keys that the target has taken, or has kept. */
  readonly keys: number;
  /** Those of them that the target had before. */
  readonly existed: number;
  /** False if some keys were sent twice, so that `existed` includes keys of the copy itself, or if the target did not tell. */
  readonly isExistedExact: boolean;
  readonly left: readonly RefusedKeyCount<'form' | 'large' | 'refused'>[];
}

interface Checkpoint extends Omit<CopiedKeys, 'isExistedExact'> {
  /** Names the processes of both sides. A cursor means nothing to another source, and another target may lack the keys before it. */
  readonly servers: string | null;
  /** Counts the pairs of a database and a node that are finished. */
  readonly part: number;
  readonly cursor: string;
}

/** The source works on so many pages while the target gets an earlier one. */
const PAGES_AHEAD = 3;
const CHECKPOINT = journalKey<Checkpoint>('copy-position');

/** Throws before anything is written if a pattern matches no key. `onKeys` gets the number so far. */
export async function copyKeysFrom(
  copy: KeysCopy,
  replaces: boolean,
  onKeys: (keys: number) => void,
): Promise<Read<CopiedKeys>> {
  const { context, source, databases, patterns } = copy;
  const writer = await KeyWriter.open({ ...context, redis: context.redis! });
  let whole: CopiedKeys | undefined;
  return writer.write((writes, round) =>
    walkingKeys([source.redis!], context.signal, async (walk) => {
      const { unmatched } = await findChosenKeys(
        walk,
        databases.map(([from]) => from),
        patterns,
      );
      if (unmatched.length > 0) throw noKeysError(source, unmatched);
      const servers = walk.id && writer.primariesId && `${walk.id} ${writer.primariesId} ${round}`;
      const saved = context.recorded(CHECKPOINT);
      const from =
        servers && saved?.servers === servers
          ? saved
          : { servers, part: 0, cursor: '0', keys: 0, existed: 0, left: [] };
      await context.record(CHECKPOINT, from);
      const copied = await copyFrom(from, { ...copy, walk, writes, replaces, onKeys });
      // A later round may cover fewer shards.
      if (round === 1 || copied.keys >= whole!.keys) whole = copied;
      return saved ? { ...whole!, isExistedExact: false } : copied;
    }),
  );
}

export const noKeysError = ({ profile }: Side, patterns: readonly string[]) =>
  appError('not_found', 'between.no-keys', { source: profile.name, keys: patterns.join(', ') });

interface Copying extends KeysCopy {
  readonly walk: KeyWalk;
  readonly writes: KeyWrites;
  readonly replaces: boolean;
  readonly onKeys: (keys: number) => void;
}

async function copyFrom(start: Checkpoint, copying: Copying): Promise<CopiedKeys> {
  const { context, databases, patterns, queues = [], registrations, walk, writes, replaces, onKeys } = copying;
  const { masker } = copying.source;
  const held = new HeldQueues(queues, writes);
  /** The lists of queues that were too large to hold. */
  const last: (readonly [DatabasePair, Buffer])[] = [];
  let { keys: done, existed } = start;
  let isExistedExact = true;
  const left = new RefusedKeys(start.left);
  const onResultOf =
    (wasThere: boolean): OnWritten =>
    (result, key) => {
      if (typeof result !== 'object') {
        done += 1;
        existed += Number(wasThere || result === 'exists');
      } else if (result.why === 'memory') throw refusedKeyError(result, key());
      else left.add({ why: result.why, detail: result.detail }, key());
    };
  const [onAdded, onReplaced] = [onResultOf(false), onResultOf(true)];

  /** Reads what a copy of these keys begins with, which is all of most pages. */
  async function readPage([from, database]: DatabasePair, keys: readonly Buffer[]) {
    const names = masker ? keys.map((key) => masker.targetName(key)!) : keys;
    const [sizes, areThere] = await Promise.all([
      walk.sizes(from, keys),
      replaces ? writes.reader.exist(database, names).catch(unknownIf(isCommandRefused)) : [],
    ]);
    const batches = [...batchesBySize([...keys.keys()], sizes)];
    const read = (batch: readonly number[]) =>
      walk.read(
        from,
        batch.map((index) => keys[index]!),
      );
    const firstValues = batches[0]?.isLarge === false ? await read(batches[0].batch) : null;
    return { keys, names, sizes, areThere, batches, read, firstValues };
  }

  async function copyPage(
    pair: DatabasePair,
    page: Awaited<ReturnType<typeof readPage>>,
    holds = false,
  ): Promise<void> {
    const [[from, database], { keys, names, sizes, areThere, batches, read, firstValues }] = [pair, page];
    isExistedExact &&= areThere !== null;
    for (const [at, { batch, isLarge: isAlone }] of batches.entries()) {
      const first = batch[0]!;
      const isLarge = isAlone && (masker?.passes(keys[first]!) ?? true);
      if (!isLarge && (sizes[first] ?? 0) > MOST_MASKED_VALUE_BYTES) {
        masker!.noteTooLarge(keys[first]!);
        continue;
      }
      const values = isLarge ? [] : (at === 0 && firstValues) || (await read(batch));
      for (const [nth, index] of batch.entries()) {
        const [key, stored, onResult] = [keys[index]!, values[nth], areThere?.[index] ? onReplaced : onAdded];
        if (isLarge && holds && (await walk.readLarge(from, key, isLargeList))) last.push([pair, Buffer.from(key)]);
        else if (isLarge)
          await copyLargeKey(
            { reader: walk, writes },
            { key, database: from },
            { key: names[index]!, database, replaces },
            onResult,
          );
        if (!stored) continue;
        trackBufferBytesForGc(stored.dump.length);
        const place = { key: names[index]!, database, expiresAtMs: stored.expiresAtMs, replaces };
        const value = masker ? masker.keyValue(key, decodeDumpPayload(stored.dump)) : decodeDumpPayload(stored.dump);
        if (value === null) continue;
        const hasTtl = stored.expiresAtMs !== null;
        if (hasTtl && registrations?.has(database, { name: key, type: redisKindOfRdbType(value.type), hasTtl }))
          continue;
        if (holds && held.hold(place, value, onResult)) continue;
        if (holds && mayHoldJobs(value.type)) last.push([pair, Buffer.from(key)]);
        else {
          const waiting = writes.restore(place, value, onResult);
          if (waiting) await waiting;
        }
      }
    }
  }

  const parts = databases.flatMap((pair) => walk.nodes.map((node) => ({ pair, node })));
  const isMatching = keysMatching(patterns);
  const isChosen = (key: Buffer): boolean => {
    const name = masker ? masker.targetName(key) : key;
    return name !== null && isMatching(key) && writes.mayBeLost(name);
  };
  const chosenIn = ([, database]: DatabasePair, isOfQueue: boolean) =>
    queues.length === 0 ? isChosen : (key: Buffer) => isChosen(key) && held.has({ database, key }) === isOfQueue;
  let savedMs = performance.now();
  for (const [part, { pair, node }] of [...parts.entries()].slice(start.part)) {
    const from = part === start.part ? start.cursor : '0';
    const pages = walk.pages(node, pair[0], chosenIn(pair, false), { from });
    for await (const [{ cursor }, page] of mapAhead(pages, PAGES_AHEAD, ({ keys }) => readPage(pair, keys))) {
      await context.untilContinued();
      await copyPage(pair, page);
      onKeys(done);
      if (performance.now() - savedMs < limits.copyCheckpointMs) continue;
      await writes.flush();
      const position = { servers: start.servers, part: part + Number(cursor === '0'), cursor };
      await context.record(CHECKPOINT, { ...position, keys: done, existed, left: left.reasons });
      savedMs = performance.now();
    }
  }
  // What is held is lost with the process, so the queues have a scan of their own, without checkpoints.
  for (const { pair, node } of parts.filter((each) => queues.some(({ database }) => database === each.pair[1])))
    for await (const { keys } of walk.pages(node, pair[0], chosenIn(pair, true))) {
      await context.untilContinued();
      if (keys.length > 0) await copyPage(pair, await readPage(pair, keys), true);
      onKeys(done);
    }
  await held.write(context.signal);
  await writes.flush();
  for (const [pair, key] of last) await copyPage(pair, await readPage(pair, [key]));
  await writes.flush();
  onKeys(done);
  return { keys: done, existed, isExistedExact, left: left.reasons };
}

/** It reads the whole value, because the connection is used again. */
async function isLargeList(large: LargeStoredKey | null): Promise<boolean> {
  let type: number | undefined;
  for await (const part of large?.parts ?? []) type ??= part[0];
  return type !== undefined && mayHoldJobs(type);
}

/**
 * Removes the chosen keys of the target that the source does not have. A pattern or a database for which the source has no key removes
 * nothing, because the source may have been emptied. `unmatched` are such patterns. A masked name is not the source's, so a masked copy
 * calls this before it writes.
 */
export async function removeKeysNotInSource({
  context,
  source,
  databases,
  patterns,
}: KeysCopy): Promise<Read<{ readonly removed: number; readonly unmatched: readonly string[] }>> {
  let removed = 0;
  const onResult = countRemoved((keys) => (removed += keys));
  const walked = await writingKeys({ ...context, redis: context.redis! }, (writes) =>
    walkingKeys([source.redis!, context.redis!], context.signal, async (ofSource, target) => {
      const found = await findChosenKeys(
        ofSource,
        databases.map(([from]) => from),
        patterns,
      );
      const { masker } = source;
      const isChosen = masker?.copies ?? keysMatching(patterns.filter((each) => !found.unmatched.includes(each)));
      const isRenamed = (key: Buffer): boolean => Boolean(masker?.familyOf(key.toString())!.pattern.rename);
      for (const [from, database] of databases.filter(([each]) => found.databases.includes(each)))
        for (const node of target.nodes)
          for await (const { keys } of target.pages(node, database, isChosen, { mayRepeat: true })) {
            await context.untilContinued();
            const areInSource = await ofSource.exist(from, keys);
            for (const key of keys.filter((each, index) => !areInSource[index] || isRenamed(each)))
              await writes.remove({ key, database }, onResult);
          }
      return found.unmatched;
    }),
  );
  return { ...walked, value: { removed, unmatched: walked.value } };
}
