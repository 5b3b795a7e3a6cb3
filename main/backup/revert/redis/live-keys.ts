// Reads and writes the live keys of a revert. It writes as a restore does, with the same guards: a key that is absent gets a plain RESTORE,
// and any other the script of write-steps.ts.

import { hash } from 'node:crypto';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { UnrevertedSchemaChange } from '../../../../shared/model/revert.ts';
import type { RedisAccess, RedisCommand } from '../../../servers/redis/redis-access.ts';
import { respCommandHeader } from '../../../servers/redis/wire/command-writer.ts';
import { RespErrorReply, type FlatRespReply } from '../../../servers/redis/wire/resp.ts';
import type { EncodedRdbValue } from '../../../servers/redis/rdb/older-form.ts';
import { buildRestorePayload, DUMP_PAYLOAD_OVERHEAD_BYTES } from '../../../servers/redis/rdb/restore-payload.ts';
import type { KeyCommand } from '../../redis/restore/command-batch.ts';
import { FailoverWatch } from '../../redis/restore/failover-watch.ts';
import { KeyCommandBatcher } from '../../redis/restore/key-batches.ts';
import { shortRedisErrorMessage } from '../../redis/restore/keys.ts';
import { restoreKeyCommand, stoppingWriteError, valueForTarget } from '../../redis/restore/restore-keys.ts';
import { MemoryGuard } from '../../redis/restore/room-for-keys.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import { readRestoreTargetLimits, readTargetRdbFormat } from '../../redis/restore/target.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';
import type { LazyList } from '../lazy-list.ts';
import type { RevertMergeResult, RevertSubject } from '../merge.ts';
import type { LiveValueAccess, RevertWriteResult } from '../write-batch.ts';
import { databaseOf, type RedisValueWithExpiry } from './key-value.ts';
import { keyMergeStrategy } from './key-model.ts';
import { EXPIRY_SLACK_MS, REVERT_SCRIPT, revertScriptCalls } from './write-steps.ts';
import { isKeyDenied } from '../../../servers/redis/errors.ts';
import { redisClock } from '../../../servers/redis/clock.ts';

type Subject = RevertSubject<RedisValueWithExpiry>;
type Edit = RevertMergeResult<RedisValueWithExpiry>;

/** Errors that a failover or a slot migration causes for a while. */
const PASSING = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|READONLY|LOADING|MASTERDOWN|NOREPLICAS|NOSCRIPT|UNBLOCKED|BUSY)$/;
export const PATIENCE_MS = 60_000;
export const PAUSE_MS = 200;
/** The RDB version of Redis 7.0, which added PEXPIRETIME. */
const EXACT_EXPIRY_SINCE = 10;
const SCRIPT_CALL = Buffer.from(`$40\r\n${hash('sha1', REVERT_SCRIPT)}\r\n$1\r\n1\r\n`);

const FAILOVER: UnrevertedSchemaChange = { namespace: 'Redis', name: 'failover', reason: 'failover' };

const replyOf = (error: unknown): string => (error instanceof AppError ? String(error.details?.['reply']) : '');
export const isPassing = (error: unknown): boolean =>
  PASSING.test(replyOf(error)) ||
  (error instanceof AppError && ['unreachable', 'timeout', 'blocked'].includes(error.code));

export async function createLiveKeyAccess(
  redis: RedisAccess,
  clock: Clock,
  signal: AbortSignal,
): Promise<LiveValueAccess<RedisValueWithExpiry> & { skipped(): readonly UnrevertedSchemaChange[] }> {
  const owners = new SlotOwners(redis);
  await owners.refresh();
  const [form, { pieceBytes }] = await Promise.all([readTargetRdbFormat(redis), readRestoreTargetLimits(redis)]);
  const failovers = await FailoverWatch.begin({ redis, owners, clock, signal });
  const isExact = form !== null && form.rdbVersion >= EXACT_EXPIRY_SINCE;
  /** Keys that have left their slot's owner during a migration, with the node that has them. */
  const importers = new WeakMap<Subject, string>();

  async function readOnce(subjects: readonly Subject[]): Promise<readonly (RedisValueWithExpiry | null)[]> {
    const values = subjects.map((): RedisValueWithExpiry | null => null);
    const nodeOf = (index: number): string => importers.get(subjects[index]!) ?? owners.of(subjects[index]!.id);
    const homes = Map.groupBy(subjects.keys(), (index) => `${nodeOf(index)} ${subjects[index]!.container}`);
    let failure: Error | undefined;
    const readHome = async (group: readonly number[]): Promise<void> => {
      const [node, database] = [nodeOf(group[0]!), databaseOf(subjects[group[0]!]!.container)];
      const names = isExact ? ['DUMP', 'PEXPIRETIME'] : ['DUMP', 'PTTL', 'TIME'];
      const commands: RedisCommand[] = [];
      const places = group.map((index) =>
        names.map((name) => {
          if (importers.has(subjects[index]!)) commands.push(['ASKING']);
          return commands.push(name === 'TIME' ? [name] : [name, subjects[index]!.id]) - 1;
        }),
      );
      const answers = await redis.inDatabase(database).pipeline(node, commands, { timeoutMs: PATIENCE_MS });
      const replies = places.map((own) => own.map((place) => answers[place]));
      for (const [at, own] of replies.entries()) {
        const [subject, error] = [subjects[group[at]!]!, own.find((reply) => reply instanceof Error)];
        if (error === undefined) continue;
        // A key that the user may not read is taken to be as the mistake left it. Its write is then refused, and the run lists it.
        if (isKeyDenied(error)) {
          values[group[at]!] = subject.changes.at(-1)?.after ?? null;
          continue;
        }
        const importer = replyOf(error) === 'ASK' && (await owners.importerOf(subject.id, owners.of(subject.id)));
        if (importer) importers.set(subject, importer);
        else importers.delete(subject);
        failure ??= error;
      }
      for (const [at, [dump, expiry, time]] of replies.entries()) {
        if (!Buffer.isBuffer(dump)) continue;
        const [seconds = 0, microseconds = 0] = Array.isArray(time) ? time.map(Number) : [];
        const expiresAtMs =
          Number(expiry) < 0 ? null : Number(expiry) + seconds * 1000 + Math.floor(microseconds / 1000);
        values[group[at]!] = { content: new RedisValue(dump), expiresAtMs };
      }
    };
    const reading = Array.from(homes.values(), readHome);
    await Promise.allSettled(reading);
    await Promise.all(reading);
    if (failure) throw failure;
    return values;
  }

  async function recover(error: unknown): Promise<void> {
    if (!isPassing(error)) throw error;
    await clock.sleep(PAUSE_MS, signal);
    await owners.refresh().catch(() => undefined); // the next command says what is wrong
  }

  /** The temporary server may be newer than the live one. Throws `RefusedKey`. */
  function forTarget({ encoding }: RedisValue): EncodedRdbValue {
    const value = valueForTarget(form, encoding);
    if (value === null) throw new RefusedKey(form!.name);
    if (value.value.length + DUMP_PAYLOAD_OVERHEAD_BYTES > pieceBytes) throw new RefusedKey('proto-max-bulk-len');
    return value;
  }

  function commandsOf({ subject, now, result }: Edit, note: number): readonly KeyCommand<number>[] {
    const [key, database] = [subject.id, databaseOf(subject.container)];
    if (now === null)
      return [
        restoreKeyCommand(
          { key, database, expiresAtMs: result!.expiresAtMs, replaces: false },
          forTarget(result!.content),
          note,
        ),
      ];
    const payloadOf = (content: RedisValue): Buffer => {
      const { type, value, rdbVersion } = forTarget(content);
      return buildRestorePayload(type, value, rdbVersion);
    };
    return revertScriptCalls(now, result, { isExact, payloadOf }).map((steps) => ({
      key,
      database,
      note,
      head: Buffer.concat([respCommandHeader('EVALSHA', 4 + 4 * steps.length), SCRIPT_CALL]),
      rest(out) {
        for (const step of steps)
          for (const word of step) out.argument(typeof word === 'string' ? Buffer.from(word) : word);
      },
    }));
  }

  /** Sends the edits with these indexes, and puts what became of each into `results`. */
  async function send(edits: LazyList<Edit>, indexes: readonly number[], results: RevertWriteResult[]): Promise<void> {
    // These count the commands of each edit.
    const [sent, written, declined] = [1, 2, 3].map(() => new Uint32Array(edits.length)) as [
      Uint32Array,
      Uint32Array,
      Uint32Array,
    ];
    let isDisturbed = false;
    const onReply = (reply: FlatRespReply, index: number, key: () => Buffer): void => {
      if (!(reply instanceof RespErrorReply)) return void ((reply === 0 ? declined : written)[index]! += 1);
      const { word } = reply;
      isDisturbed ||= PASSING.test(word);
      if (word === 'BUSYKEY' || PASSING.test(word)) declined[index]! += 1;
      else if (word !== 'OOM' && stoppingWriteError(reply, key())) throw stoppingWriteError(reply, key());
      else results[index] = { reason: shortRedisErrorMessage(reply), isInPart: sent[index]! > 1 };
    };
    const batches = await KeyCommandBatcher.create({ redis, clock, signal, owners, sendsOnce: true }, onReply);
    let isKept = false;
    try {
      let loading: Promise<void> | undefined;
      for (const index of indexes) {
        const edit = edits.at(index)!;
        if (edit.now !== null) await (loading ??= batches.sendToPrimaries(['SCRIPT', 'LOAD', REVERT_SCRIPT]));
        let commands: readonly KeyCommand<number>[];
        try {
          commands = commandsOf(edit, index);
        } catch (error) {
          if (!(error instanceof RefusedKey)) throw error;
          results[index] = { reason: error.message };
          continue;
        }
        sent[index] = commands.length;
        for (const command of commands) {
          const waiting = batches.add(command);
          if (waiting) await waiting;
        }
      }
      await batches.finish();
      // Without this a failover could lose a batch that counts as done.
      isKept = await failovers.isKept(batches);
    } catch (error) {
      if (!isPassing(error)) throw error;
    } finally {
      await batches.close();
    }
    for (const index of indexes) {
      if (typeof results[index] === 'object') continue;
      if (written[index] === sent[index] && isKept) results[index] = 'written';
      // It may have been written, and clients may have gone on from there. Only the stream can tell, so the key waits for it.
      else if (declined[index]! < sent[index]!)
        results[index] = { reason: 'WriteConflict', mayPass: true, isInPart: true };
    }
    if (isKept && !isDisturbed) return;
    await clock.sleep(PAUSE_MS, signal);
    await owners.refresh().catch(() => undefined); // the next command says what is wrong
  }

  const needOf = ({ subject, now, result }: Edit) => ({
    key: subject.id,
    from: now?.content ?? null,
    to: result?.content ?? null,
  });

  return {
    skipped: () => (failovers.mayHaveLostEarlier ? [FAILOVER] : []),
    model: keyMergeStrategy(await redisClock(redis, clock), isExact ? 0 : EXPIRY_SLACK_MS),
    async read(subjects) {
      for (const deadlineMs = clock.now() + PATIENCE_MS; ;) {
        try {
          return await readOnce(subjects);
        } catch (error) {
          if (clock.now() > deadlineMs) throw error;
          await recover(error);
        }
      }
    },
    async write(edits) {
      const results = new Array<RevertWriteResult>(edits.length).fill('changed');
      try {
        // The need is estimated generously, so the servers are asked again for what did not fit.
        for (let left = [...results.keys()]; left.length > 0;) {
          const guard = await MemoryGuard.read(redis, owners);
          const [fitting, others]: [number[], number[]] = [[], []];
          for (const index of left)
            (!guard.hasLimit || guard.admit(needOf(edits.at(index)!)) ? fitting : others).push(index);
          if (fitting.length > 0) await send(edits, fitting, results);
          else for (const index of others) results[index] = { reason: 'maxmemory' };
          left = fitting.length > 0 ? others : [];
        }
      } catch (error) {
        await recover(error);
      }
      return results;
    },
  };
}

/** The live server cannot take a value. The message is the setting or version that stands in its way. */
class RefusedKey extends Error {}
