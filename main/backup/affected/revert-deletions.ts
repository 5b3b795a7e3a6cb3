// Tells whether a revert mainly deletes, and how much. The oplog names an insert. Redis' stream does not, so a key counts as created if
// neither the backup nor the stream before the write has it.

import type { WriteGroup } from '../../../shared/model/revert.ts';
import type { TimelineDatabaseKind } from '../../../shared/model/timeline.ts';
import type { ReplayContext } from '../context.ts';
import { planRedisRevertHistory } from '../recovery/revert-history.ts';
import type { ReplicatedCommand } from '../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../servers/redis/replication/commands.ts';
import type { RdbEntry } from '../redis/rdb/rdb-reader.ts';
import { readRdbInPortions } from '../redis/values/read-keys.ts';
import { rulesIn, type PlannedLedger } from '../revert/ledger/request-ledgers.ts';
import type { RevertRequest } from '../revert/parameters.ts';
import { redisSelectionOf } from '../revert/read-request.ts';
import { meetsRevertRules } from '../revert/redis/key-survey.ts';
import { findUndoLog } from '../revert/undo/revert-logs.ts';
import { redisRevertWindow } from '../revert/windows.ts';
import { commandsOf } from './history-sample.ts';

/** At most so many are deleted. `entries` are those of lists and streams. `others` counts what the revert changes or brings back. */
export type RevertDeletions = Readonly<Record<'documents' | 'keys' | 'entries' | 'others', number>>;

const NONE: RevertDeletions = { documents: 0, keys: 0, entries: 0, others: 0 };
const LONGEST_READING_MS = 5000;

const deletesMainly = ({ documents, keys, entries, others }: RevertDeletions): boolean =>
  documents + keys + entries > others;

interface SelectedKey {
  /** Before the first selected write. Undefined: as in the backup. */
  existed: boolean | undefined;
  /** Null once a selected write has done anything but append. */
  appended: number | null;
  /** A later write keeps it, or has deleted it. */
  isSettled: boolean;
}

/** Takes the writes in the order of the stream. Pure. */
export class CreatedKeys {
  readonly #exists = new Map<string, boolean>();
  readonly #selected = new Map<string, SelectedKey>();
  readonly #flushed = new Set<number | 'all'>();

  take(name: string, { database, key, effect, members }: KeyWrite, isSelected: boolean): void {
    const id = `${database} ${key.toString('latin1')}`;
    let own = this.#selected.get(id);
    if (!isSelected) {
      if (own) own.isSettled ||= effect !== 'expiry';
      else this.#exists.set(id, effect !== 'delete');
      return;
    }
    const isFlushed = this.#flushed.has('all') || this.#flushed.has(database);
    if (!own) {
      own = { existed: this.#exists.get(id) ?? (isFlushed ? false : undefined), appended: 0, isSettled: false };
      this.#selected.set(id, own);
    }
    const added = name === 'XADD' ? 1 : effect.startsWith('push') ? members.length : 0;
    if (effect !== 'expiry') own.appended = added > 0 && own.appended !== null ? own.appended + added : null;
    own.isSettled = effect === 'delete';
  }

  /** One that is not reverted. */
  flush(database: number | 'all'): void {
    this.#flushed.add(database);
    for (const keys of [this.#exists, this.#selected])
      for (const id of keys.keys()) if (database === 'all' || id.startsWith(`${database} `)) keys.delete(id);
  }

  noteInBackup(database: number, key: Buffer): void {
    const own = this.#selected.get(`${database} ${key.toString('latin1')}`);
    if (own) own.existed ??= true;
  }

  get deletions(): RevertDeletions {
    const counts = { ...NONE };
    for (const { existed, appended, isSettled } of this.#selected.values())
      if (appended) counts.entries += appended;
      else if (existed) counts.others += 1;
      else if (!isSettled) counts.keys += 1;
    return counts;
  }
}

/** Null unless the revert is known to delete more than it brings back. `ledgers` are those of its marks, or of its window. */
export async function mainDeletionsOf(
  context: ReplayContext,
  asked: RevertRequest,
  databases: readonly TimelineDatabaseKind[],
  ledgers: readonly PlannedLedger[],
): Promise<RevertDeletions | null> {
  const untilMs = performance.now() + LONGEST_READING_MS;
  const takenIn = (database: TimelineDatabaseKind): readonly WriteGroup[] =>
    ledgers
      .flatMap((each) => (each.database === database ? each.groups : []))
      .filter(({ verdict }) => verdict === 'taken');
  // The log does not say how much a drop took.
  if (asked.fields || databases.flatMap(takenIn).some(({ kind }) => kind === 'drop')) return null;
  const sum = { ...NONE };
  for (const database of databases) {
    const taken = takenIn(database);
    const mayCreateKeys = database === 'redis' && (taken.length === 0 || taken.some(({ kind }) => kind === 'update'));
    const own = asked.undo
      ? await deletionsOfUndo(context, asked.undo, database, untilMs)
      : mayCreateKeys
        ? await deletionsOfKeys(context, asked, asked.mark ? ledgers : [], untilMs)
        : deletionsOfGroups(taken);
    if (own === null) return null;
    for (const name of ['documents', 'keys', 'entries', 'others'] as const) sum[name] += own[name];
  }
  return deletesMainly(sum) ? sum : null;
}

function deletionsOfGroups(taken: readonly WriteGroup[]): RevertDeletions {
  const counts = { ...NONE };
  for (const { kind, count } of taken) counts[kind === 'insert' ? 'documents' : 'others'] += count;
  return counts;
}

async function deletionsOfKeys(
  context: ReplayContext,
  asked: RevertRequest,
  ledgers: readonly PlannedLedger[],
  untilMs: number,
): Promise<RevertDeletions | null> {
  const { backups, signal } = context;
  const selection = redisSelectionOf(context, asked, rulesIn(ledgers, 'redis'));
  const history = await planRedisRevertHistory(context, redisRevertWindow(selection, asked));
  const { setId, shards } = history.point;
  const created = new CreatedKeys();
  const isUnknowable = (command: ReplicatedCommand): boolean =>
    command.kind === 'swap' ||
    (command.kind === 'flush' && (shards.length > 1 || meetsRevertRules(selection, command)));
  for await (const commands of commandsOf(history)) {
    if (performance.now() > untilMs || commands.some(isUnknowable)) return null;
    for (const command of commands) {
      if (command.kind === 'flush') created.flush(command.name === 'FLUSHALL' ? 'all' : command.database);
      for (const write of command.writes) {
        const isSelected = meetsRevertRules(selection, command, write) && selection.hasKey(write.key, write.database);
        created.take(command.name, write, isSelected);
      }
    }
  }
  const set = await backups.open(setId, { signal });
  // No key is wanted until the time is over, so the reader yields only then.
  const visit = ({ database, key }: Pick<RdbEntry, 'database' | 'key'>): boolean => {
    created.noteInBackup(database, key);
    return performance.now() > untilMs;
  };
  for (const { file, snapshotFile } of created.deletions.keys > 0 ? set.manifest.redis!.shards : []) {
    if (snapshotFile) return null;
    for await (const portion of readRdbInPortions(set, file, visit, signal)) if (portion.length > 0) return null;
  }
  return created.deletions;
}

/** An undo deletes what did not exist before the revert wrote it. */
async function deletionsOfUndo(
  { backups, profile }: ReplayContext,
  runId: string,
  database: TimelineDatabaseKind,
  untilMs: number,
): Promise<RevertDeletions | null> {
  const log = await findUndoLog(backups, { profileId: profile.id, runId, database });
  const counts = { ...NONE };
  for await (const { edits } of log?.pagesAfter(0) ?? []) {
    if (performance.now() > untilMs) return null;
    for (const [, , before] of edits)
      counts[before !== null ? 'others' : database === 'mongo' ? 'documents' : 'keys'] += 1;
  }
  return counts;
}
