// Restores the keys of a set into the cluster as it is now, whatever its topology. Each key goes to the node that owns its slot and expires
// when it did, or shifted by a given time. Keys that are not chosen are never touched.

import { AppError } from '../../../../shared/errors.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import type { RespCommandWriter } from '../../../servers/redis/wire/command-writer.ts';
import { RespErrorReply } from '../../../servers/redis/wire/resp.ts';
import { readBackupFileRange } from '../../set/read-file.ts';
import {
  canServerReadRdbType,
  downgradeRdbValue,
  restorePayloadVersion,
  type EncodedRdbValue,
} from '../../../servers/redis/rdb/older-form.ts';
import { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import { RDB_MODULE_TYPE, decodeRedisModuleName } from '../../../servers/redis/rdb/rdb-grammar.ts';
import {
  restoreCommandParts,
  restoreCommandPrefix,
  writeRestoreArguments,
} from '../../../servers/redis/rdb/restore-payload.ts';
import type { KeyCommand } from './command-batch.ts';
import { type KeyToRestore, eachKeyToRestore, type KeyRestoreContext, type UnrestorableReason } from './each-key.ts';
import { FailoverWatch } from './failover-watch.ts';
import { KeyCommandBatcher } from './key-batches.ts';
import { hasExpired, shortRedisErrorMessage, printableKeyName, OTHER_KEY_FAMILIES_LABEL } from './keys.ts';
import type { TargetRdbFormat } from './target.ts';
import { appError } from '../../../kit/app-error.ts';
import { HeldQueues, mayHoldJobs, type WholeQueues } from './whole-queues.ts';

export type KeyConflictPolicy = 'replace' | 'skip' | 'fail';

export interface RestoredKeys {
  readonly restored: number;
  /** They existed already and were left alone. */
  readonly skipped: number;
  /** They had expired before the restore. */
  readonly expired: number;
  /** Newer keys of the queues that were replaced. */
  readonly removed: number;
  /** What the target did not take. Everything else is restored. */
  readonly left: readonly UnrestoredKeys[];
}

export interface UnrestoredKeys {
  /**
   * `module`: `detail` names its data type. `form`: the target is older, or of another kind. `refused`: `detail` says why in the target's
   * words. `large`, `database`: see `UnrestorableReason`.
   */
  readonly why: 'module' | 'form' | 'refused' | UnrestorableReason;
  readonly detail: string;
  readonly keys: number;
  readonly example: string;
}

export interface RestoreKeysOptions extends KeyRestoreContext {
  /** How the target reads values; null if that is not known. */
  readonly form: TargetRdbFormat | null;
  readonly conflict: KeyConflictPolicy;
  readonly whole?: WholeQueues;
  /** A node went away or was replaced, so all keys are sent once more. */
  readonly onAgain: () => void;
}

const MAX_ROUNDS = 3;
/** Every later key would get the same answer. */
const STOPPING: ReadonlySet<string> = new Set(['BUSYKEY', 'OOM', 'MISCONF', 'NOREPLICAS', 'NOAUTH']);
/** A large value that must be rewritten is held in memory as a whole. */
export const MAX_REWRITTEN_BYTES = 64 * 1024 * 1024;
const MODULE_ID_BYTES = 9;
const MAX_REASONS = 20;

/**
 * A server confirms keys that its replicas may not have yet. If it goes away, or a replica takes its place, restored keys may be missing.
 * So all keys are sent once more.
 */
export async function restoreKeys(options: RestoreKeysOptions): Promise<RestoredKeys> {
  const { conflict, onAgain } = options;
  const first = await restoreOnce(options);
  for (let round = 1, { mayBeLost } = first; mayBeLost && round < MAX_ROUNDS; round += 1) {
    onAgain();
    ({ mayBeLost } = await restoreOnce({ ...options, conflict: conflict === 'replace' ? 'replace' : 'skip' }));
  }
  const { mayBeLost: _first, ...counts } = first;
  return counts;
}

async function restoreOnce(options: RestoreKeysOptions): Promise<RestoredKeys & { readonly mayBeLost: boolean }> {
  let [restored, skipped, expired] = [0, 0, 0];
  const { clock, conflict, set, signal, form } = options;
  const held = options.whole?.queues.length ? new HeldQueues(options, options.whole) : null;
  const replaces = (chosen: KeyToRestore): boolean => conflict === 'replace' || held?.replaces(chosen) === true;
  const left = new KeysLeft();
  const large: KeyToRestore[] = [];
  const owners = new SlotOwners(options.redis);
  await owners.refresh();
  const failovers = await FailoverWatch.begin({ ...options, owners });
  // The note of a command is the data type of the module that wrote its value.
  const batches = await KeyCommandBatcher.create<string | null>({ ...options, owners }, (reply, module, key, again) => {
    if (!(reply instanceof RespErrorReply)) restored += 1;
    else if (reply.word === 'BUSYKEY' && conflict === 'skip') skipped += 1;
    else if (reply.word === 'BUSYKEY' && again) restored += 1;
    else if (STOPPING.has(reply.word)) throw explain(reply, key());
    else if (module === null) left.add('refused', shortRedisErrorMessage(reply), key(), explain(reply, key()));
    else
      left.add(
        'module',
        module,
        key(),
        appError('unsupported', 'backup.key-needs-module', { module, example: printableKeyName(key()) }),
      );
  });
  const add = (chosen: KeyToRestore, written: EncodedRdbValue): Promise<void> | undefined => {
    const { key, database, expiresAtMs } = chosen;
    const command = { key, database, expiresAtMs, replaces: replaces(chosen) };
    return batches.add(restoreKeyCommand(command, written, moduleOf(written.type, written.value)));
  };
  const send = (chosen: KeyToRestore, value: Buffer): Promise<void> | undefined => {
    const { key, type, rdbVersion } = chosen;
    const written = valueForTarget(form, { type, rdbVersion, value });
    if (written === null) return void left.add('form', form!.name, key, noForm(form!, key));
    return chosen.value !== null && held?.hold(chosen, written) ? undefined : add(chosen, written);
  };
  try {
    const take = (chosen: KeyToRestore): Promise<void> | undefined => {
      if (hasExpired(chosen, clock)) {
        expired += 1;
        return undefined;
      }
      if (chosen.value !== null) return send(chosen, chosen.value);
      large.push(chosen);
      return undefined;
    };
    await eachKeyToRestore(options, take, (why, key, database) =>
      left.add(why, why === 'database' ? String(database) : '', key, notFitting(key)),
    );
    await batches.finish();
    const sendLarge = async (chosen: KeyToRestore): Promise<void> => {
      const { file, key, database, type, expiresAtMs, rdbVersion, from, to } = chosen;
      if (form !== null && !canServerReadRdbType(type, rdbVersion, form)) {
        if (to - from > MAX_REWRITTEN_BYTES) left.add('form', form.name, key, noForm(form, key));
        else await send(chosen, await bytesOf(readBackupFileRange(set, file, { from, to })));
        return batches.finish();
      }
      const command = {
        key,
        type,
        rdbVersion: restorePayloadVersion(type, rdbVersion),
        expiresAtMs,
        replaces: replaces(chosen),
      };
      const module = moduleOf(
        type,
        await bytesOf(readBackupFileRange(set, file, { from, to: from + MODULE_ID_BYTES })),
      );
      await batches.sendLarge({
        key,
        database,
        note: module,
        parts: () =>
          restoreCommandParts(command, to - from, abortable(readBackupFileRange(set, file, { from, to }), signal)),
      });
    };
    // A worker takes a job at once, and then needs the key with its data.
    for (const chosen of large) if (!mayHoldJobs(chosen.type)) await sendLarge(chosen);
    const together = (await held?.write(owners, add, () => batches.finish())) ?? 0;
    restored += together;
    for (const chosen of large) if (mayHoldJobs(chosen.type)) await sendLarge(chosen);
    if (restored + skipped === 0) left.throwFirst();
    return {
      restored,
      skipped,
      expired,
      removed: held?.removed ?? 0,
      left: left.reasons(),
      mayBeLost: !(await failovers.isKept(batches)),
    };
  } finally {
    await batches.close();
  }
}

/** `written` is borrowed until the command is added to a batch. */
export function restoreKeyCommand<Note>(
  {
    key,
    database,
    expiresAtMs,
    replaces,
  }: Pick<KeyToRestore, 'key' | 'database' | 'expiresAtMs'> & { readonly replaces: boolean },
  { type, rdbVersion, value }: EncodedRdbValue,
  note: Note,
): KeyCommand<Note> {
  const command = { key, type, rdbVersion, expiresAtMs, replaces };
  const rest = (out: RespCommandWriter): void => writeRestoreArguments(out, command, value);
  return { key, database, head: restoreCommandPrefix(command), rest, note };
}

/** Returns the error to throw if every later key would get the same reply. */
export function stoppingWriteError(reply: RespErrorReply, key: Buffer): AppError | null {
  return STOPPING.has(reply.word) ? explain(reply, key) : null;
}

/** Returns null if the target has no form for it. What cannot be read is sent as it is: the server decides. */
export function valueForTarget(form: TargetRdbFormat | null, written: EncodedRdbValue): EncodedRdbValue | null {
  const { type, rdbVersion, value } = written;
  const asItIs = { type, value, rdbVersion: restorePayloadVersion(type, rdbVersion) };
  if (form === null || canServerReadRdbType(type, rdbVersion, form)) return asItIs;
  try {
    return downgradeRdbValue(written, form);
  } catch (error) {
    if (error instanceof AppError) return asItIs;
    throw error;
  }
}

/** The data type of the module that wrote it. */
function moduleOf(type: number, value: Buffer): string | null {
  if (type !== RDB_MODULE_TYPE) return null;
  const cursor = new RdbCursor();
  cursor.bytes = value;
  return decodeRedisModuleName(cursor.number64());
}

/** Sums up by reason what the target did not take. */
class KeysLeft {
  readonly #reasons = new Map<string, { -readonly [Key in keyof UnrestoredKeys]: UnrestoredKeys[Key] }>();
  #first: AppError | null = null;

  add(why: UnrestoredKeys['why'], detail: string, key: Buffer, error: AppError): void {
    this.#first ??= error;
    const name = this.#reasons.size < MAX_REASONS ? `${why} ${detail}` : OTHER_KEY_FAMILIES_LABEL;
    const known = this.#reasons.get(name);
    if (known) known.keys += 1;
    else this.#reasons.set(name, { why, detail, keys: 1, example: printableKeyName(key) });
  }

  reasons(): readonly UnrestoredKeys[] {
    return [...this.#reasons.values()];
  }

  throwFirst(): void {
    if (this.#first !== null) throw this.#first;
  }
}

async function bytesOf(portions: AsyncIterable<Buffer>): Promise<Buffer> {
  const copies: Buffer[] = [];
  for await (const portion of portions) copies.push(Buffer.from(portion));
  return Buffer.concat(copies);
}

async function* abortable(bytes: AsyncIterable<Buffer>, signal: AbortSignal): AsyncGenerator<Buffer> {
  for await (const portion of bytes) {
    signal.throwIfAborted();
    yield portion;
  }
}

function explain({ word, message }: RespErrorReply, key: Buffer): AppError {
  const of = `key ${printableKeyName(key)}`;
  switch (word) {
    case 'BUSYKEY':
      return appError('conflict', 'backup.came-into-being-while-restore', { of });
    case 'OOM':
      return appError('limited', 'backup.redis-reached-memory-limit-maxmemory');
    case 'MISCONF':
      return appError('limited', 'backup.redis-takes-no-more-writes', { of });
    case 'NOPERM':
      return appError('denied', 'backup.redis-does-not-let-user', { of });
    default:
      return appError('bad_request', 'backup.redis-did-not-take', {
        of,
        messageOf: shortRedisErrorMessage({ message }),
      });
  }
}

function notFitting(key: Buffer): AppError {
  return appError('unsupported', 'backup.target-cannot-take-key', { key: printableKeyName(key) });
}

function noForm({ name }: TargetRdbFormat, key: Buffer): AppError {
  return appError('unsupported', 'backup.no-such-values-key-holds', { name, nameOfKey: printableKeyName(key) });
}
