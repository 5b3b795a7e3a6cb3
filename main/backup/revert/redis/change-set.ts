// Finds the keys that the selected commands changed, with their values before and after, and follows the saved stream for later writes.

import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type {
  RedisRestorableRange,
  RedisRestorePoint,
  SavedReplStreamSegment,
  ShardReplayPlan,
} from '../../../../shared/model/redis-coverage.ts';
import type { UnrevertedSchemaChange } from '../../../../shared/model/revert.ts';
import { slotOfKey, type SlotRange } from '../../../../shared/slots.ts';
import { limits } from '../../../../shared/limits.ts';
import { appError } from '../../../kit/app-error.ts';
import type { BackupCatalogue } from '../../catalogue.ts';
import { openShardHistories } from '../../recovery/planner.ts';
import {
  readReplicatedCommands,
  ReplicatedCommandReader,
  type ReplicatedCommand,
} from '../../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { readRdbSourceServer, type RdbSourceServer, type ShardHistory } from '../../redis/replay/history.ts';
import type { ReplicationFrame } from '../../redis/stream/frames.ts';
import { readRdbAsDumpPayloads } from '../../redis/values/read-keys.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import type { LazyList } from '../lazy-list.ts';
import type { ChangeToRevert, RevertSubject, LaterWritesByField, RepeatedChange, RevertChangeSet } from '../merge.ts';
import type { FieldPath } from '../paths.ts';
import type { RedisRevertSelection } from '../selection.ts';
import { RevertWriteIndex, type IndexedWrite } from '../write-index.ts';
import { GoneSubjects } from '../gone-subjects.ts';
import { countFlushedKeys, readFlushedKeys, type FlushedKind } from './flushed-keys.ts';
import { CLOCK_SLACK_MS } from './key-merge.ts';
import { databaseOf, type RedisValueWithExpiry } from './key-value.ts';
import { LaterWriteLog } from './later-write-log.ts';
import { laterWritePath } from './later-writes.ts';
import type { TemporaryRedis } from './repeat-edits.ts';
import { RestoredKeys } from './restored-keys.ts';
import { RevertKeyCollector } from './key-survey.ts';
import {
  arrivalsOf,
  BEFORE_EXPIRY_IMAGE_OP,
  KeySnapshotScript,
  collectKeySnapshots,
  keySnapshotValue,
} from './snapshot-script.ts';
import { LostDefinitions } from './lost-definitions.ts';

export interface RedisRevertSource {
  readonly backups: BackupCatalogue;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly point: RedisRestorePoint;
  /** The saved writes that follow a gap or a fork. They are read only as later writes. */
  readonly laterReaches: readonly RedisRestorableRange[];
  /** False if the saved stream ends before the revert began, or has a gap. */
  readonly isComplete: boolean;
  /** The shards of the point and of each later reach, with the pieces that are saved by now. */
  shardsNow(): Promise<readonly (readonly ShardReplayPlan[])[]>;
  /** Waits a little for the writes up to now, and says whether they are saved. */
  untilSaved(): Promise<boolean>;
  /** The server starts when it is first asked, and ends with the revert. */
  temporaryServer(histories: readonly ShardHistory[]): TemporaryRedis;
  /** A server loads each RDB that Marsad cannot read, and is copied. The result exists until the revert ends. */
  withReadableBases(histories: readonly ShardHistory[]): Promise<readonly ShardHistory[]>;
  /** Replays on a temporary server. The result exists while `use` runs. */
  replay(histories: readonly ShardHistory[], use: (set: OpenedBackup) => Promise<void>): Promise<void>;
}

export interface KeyChange extends ChangeToRevert<RedisValueWithExpiry> {
  readonly atMs: number;
  readonly offset: number;
  readonly command: string;
}

type KeySubject = RevertSubject<RedisValueWithExpiry>;

interface FollowedShard {
  /** Its place in the answer of `shardsNow`. */
  readonly reach: number;
  readonly shard: ShardReplayPlan;
  readonly database: number;
  reader: ReplicatedCommandReader;
  pieces: readonly SavedReplStreamSegment[];
}

const LOOK_EVERY_MS = 1000;
const DELETED = laterWritePath('delete');

export class RedisRevertChangeSet implements RevertChangeSet<RedisValueWithExpiry>, AsyncDisposable {
  laterWrites = 0;
  readonly fields: readonly FieldPath[] | undefined;
  isStreamComplete: boolean;
  isLeft: RevertChangeSet<RedisValueWithExpiry>['isLeft'];
  /** The flushes that have come since the first merge in their database, and may have taken reverted keys again. */
  readonly skipped: UnrevertedSchemaChange[] = [];
  readonly definitions = new LostDefinitions();
  readonly #merged = new Set<string>();
  readonly #later: LaterWriteLog;
  #server: TemporaryRedis | undefined;
  /** The numbers of the index's subjects, in the order of the revert. The flushed keys come after the first `#beforeGone` of them. */
  #order = new Int32Array();
  #beforeGone = 0;
  #histories: readonly ShardHistory[] = [];
  readonly #gone = { data: this.#flushed('data'), queues: this.#flushed('queues') };
  readonly #history: RedisRevertSource;
  readonly #index: RevertWriteIndex;
  readonly #survey: RevertKeyCollector;
  readonly #fromMs: number;
  readonly #followed: FollowedShard[] = [];
  /** Those that are no part of the mistake. They also touch keys that were not there. */
  readonly #flushes: {
    readonly position: number;
    readonly container: string | null;
    /** Null where there is one shard. */
    readonly ranges: readonly SlotRange[] | null;
  }[] = [];
  readonly #restored = new RestoredKeys();
  #nextLookMs = 0;

  /** `index` must have the tables `REVERT_KEY_TABLES_SQL`. */
  constructor(history: RedisRevertSource, selection: RedisRevertSelection, index: RevertWriteIndex) {
    this.#history = history;
    this.#index = index;
    this.#later = new LaterWriteLog(index);
    this.#survey = new RevertKeyCollector(index, selection);
    this.#fromMs = Math.min(...selection.rules.map(({ fromMs }) => fromMs));
    this.fields = selection.fields;
    this.isStreamComplete = history.isComplete;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const gone of Object.values(this.#gone)) await gone[Symbol.asyncDispose]();
  }

  #flushed(kind: FlushedKind): GoneSubjects<RedisValueWithExpiry> {
    return new GoneSubjects(
      () => readFlushedKeys(this.#histories, this.#survey, kind, this.#history.signal),
      (dump, expiresAtMs) => ({ content: new RedisValue(dump), expiresAtMs }),
    );
  }

  get #goneSize(): number {
    return this.#gone.data.size + this.#gone.queues.size;
  }

  get size(): number {
    return this.#index.size + this.#goneSize;
  }

  /** The queues follow. A worker takes a job at once, and then needs the key with its data. */
  get firstPartSize(): number {
    return this.#beforeGone + this.#gone.data.size;
  }

  get selectedWrites(): number {
    return this.#survey.selectedWrites;
  }

  /** Call it once, before anything else. With `most` it keeps that many of the newest writes, one by one. */
  async load(most?: number): Promise<void> {
    const { backups, point, signal } = this.#history;
    const saved = await openShardHistories(backups, point.setId, point.shards, { signal });
    const origins = await Promise.all(saved.map(readRdbSourceServer));
    const histories = await this.#history.withReadableBases(saved);
    const { withCompactions } = this.definitions;
    await this.definitions.readBackup(histories, signal);
    const starts = point.shards.map((shard, number) => ({ ...shard, database: origins[number]!.database }));
    for await (const commands of readReplicatedCommands(backups.stream, starts, signal))
      for (const command of commands) {
        this.definitions.take(command, this.#survey);
        this.#survey.take(withCompactions(command), most);
      }
    this.#survey.end(most);
    if (this.#survey.isEmpty) return;
    this.#histories = histories;
    if (this.#survey.partsFlushedKeys) {
      for await (const commands of readReplicatedCommands(backups.stream, starts, signal))
        if (!commands.every((command) => this.#survey.needWritten(withCompactions(command)))) break;
    }
    this.#survey.needConnected();
    const follow = (reach: number, shard: ShardReplayPlan, { database }: RdbSourceServer): void => {
      const reader = new ReplicatedCommandReader(shard.offset, database, this.#followed.length);
      this.#followed.push({ reach, shard, database, reader, pieces: shard.pieces });
    };
    for (const [number, shard] of point.shards.entries()) follow(0, shard, origins[number]!);
    for (const [index, { base, shards }] of this.#history.laterReaches.entries()) {
      const set = await backups.open(base.id, { signal });
      for (const shard of shards) {
        const file = shard.baseShard === null ? null : set.manifest.redis!.shards[shard.baseShard]!;
        follow(index + 1, shard, await readRdbSourceServer({ set, base: file }));
      }
    }
    // The keys are counted while the temporary server starts.
    const counting = countFlushedKeys(histories, this.#survey, signal).then(({ data, queues }) => {
      [this.#gone.data.size, this.#gone.queues.size] = [data, queues];
    });
    counting.catch(discardAs('reported')); // the script throws it
    const scripts = histories.map((history, number) => ({
      ...history,
      base: null,
      // Only some keys are replayed, and none of them may be a module's.
      modules: [],
      arrivals: () => this.#script(history, number, most === undefined, counting),
    }));
    this.#server = this.#history.temporaryServer(scripts);
    // Without a key to replay, the stream is read only for its later writes.
    if (!this.#survey.needsReplay) return void (await counting.then(() => this.catchUp()));
    await this.#history.replay(scripts, async (set) => {
      const queues = await collectKeySnapshots(set, this.#index, signal);
      // Queues come last: a worker takes a job at once, and then needs the key with its data.
      const numbers = Array.from({ length: this.#index.size }, (_, index) => index + 1);
      this.#beforeGone = numbers.length - queues.size;
      this.#order = Int32Array.from([
        ...numbers.filter((each) => !queues.has(each)),
        ...numbers.filter((each) => queues.has(each)),
      ]);
    });
    // It starts while the first batches are merged. Whoever uses it hears of a failure.
    if (most === undefined && this.#later.hasEdits) this.#server([['PING']]).catch(discardAs('optional'));
  }

  forget({ container, id, isGone }: KeySubject): void {
    if (isGone) this.#restored.add(databaseOf(container), id);
  }

  async untilSaved(): Promise<void> {
    this.isStreamComplete &&= await this.#history.untilSaved();
    this.#nextLookMs = 0;
  }

  repeatLaterWrites(
    subject: KeySubject,
    touches: LaterWritesByField,
    now: RedisValueWithExpiry | null,
  ): Promise<RepeatedChange<RedisValueWithExpiry> | undefined> | undefined {
    return this.#later.repeat(this.#server!, this.#numberOf(subject), subject, touches, now);
  }

  /** In the index. It is 0 for a flushed key without later writes. */
  #numberOf({ number, container, id, isGone }: KeySubject): number {
    if (isGone) return this.#index.find(databaseOf(container), id) ?? 0;
    return this.#order[number - 1 - (number > this.#beforeGone ? this.#goneSize : 0)]!;
  }

  async catchUp(): Promise<number> {
    const { backups, clock, signal } = this.#history;
    const startedMs = clock.now();
    const isDue = startedMs >= this.#nextLookMs;
    const shards = isDue ? await this.#history.shardsNow() : [];
    // Listing a slow store must not take most of the time.
    if (isDue) this.#nextLookMs = clock.now() + Math.max(LOOK_EVERY_MS, 2 * (clock.now() - startedMs));
    for (const followed of this.#followed) {
      const { shard, database, reader } = followed;
      const pieces = shards[followed.reach]?.find(
        ({ baseShard, offset }) => baseShard === shard.baseShard && offset === shard.offset,
      )?.pieces;
      if (pieces === undefined) continue;
      // After a failover the stream may go on from an earlier offset than the one that was reached.
      const { replicationId } = followed.pieces.at(-1)!;
      if (pieces.some(({ fork }) => fork?.replicationId === replicationId && fork.offset < reader.offset))
        followed.reader = new ReplicatedCommandReader(shard.offset, database);
      followed.pieces = pieces;
      followed.reader.passesOverRestore = this.#restored.take.bind(this.#restored);
      const known = reader.position;
      for await (const commands of followed.reader.read(backups.stream, pieces, signal)) {
        for (const command of commands.filter(({ position }) => position > known)) {
          this.#noteWholeDatabase(command, followed);
          for (const write of this.definitions.withCompactions(command).writes) this.#touch(command, write);
        }
      }
    }
    return Math.max(0, ...this.#followed.map(({ reader }) => reader.position));
  }

  touchesOf(subject: KeySubject): LaterWritesByField {
    const { container, id, changes } = subject;
    this.#merged.add(container);
    let touches = this.#later.touchesOf(this.#numberOf(subject), changes, this.#history.clock.now());
    const holdsKey = ({ from, to }: SlotRange): boolean => from <= slotOfKey(id) && slotOfKey(id) <= to;
    for (const flush of this.#flushes)
      if ((flush.container ?? container) === container && (flush.ranges?.some(holdsKey) ?? true))
        touches = new Map(touches).set(DELETED, Math.max(flush.position, touches.get(DELETED) ?? 0));
    return touches;
  }

  /** Only the flushed keys, whose changes depend on no later write. */
  readsAhead(after: number): boolean {
    return after >= this.#beforeGone && after < this.#beforeGone + this.#goneSize;
  }

  async batchAfter(after: number, most: number): Promise<LazyList<KeySubject>> {
    const { data, queues } = this.#gone;
    const [isBefore, dataEnd] = [after < this.#beforeGone, this.#beforeGone + data.size];
    if (!isBefore && after < dataEnd) return data.batchAfter(after, most, this.#beforeGone);
    if (!isBefore && after < dataEnd + queues.size) return queues.batchAfter(after, most, dataEnd);
    const from = isBefore ? after : after - this.#goneSize;
    const to = Math.min(from + most, from + limits.revertBatchSubjects, isBefore ? this.#beforeGone : Infinity);
    const numbers = [...this.#order.subarray(from, to)];
    return this.#index.subjectsOf(numbers).map(({ number, container, id, writes }, turn) => {
      const changes: KeyChange[] = [];
      for (const [index, change] of changesIn(writes).entries()) {
        const { operation, isSelected, position } = writes[2 * index]!;
        const expiresAtMs = change.before?.expiresAtMs ?? Infinity;
        // The console that dated the change may have been ahead of the server.
        const atMs = Math.min(change.atMs, this.#history.clock.now());
        const isExpiry = operation === BEFORE_EXPIRY_IMAGE_OP && expiresAtMs <= atMs + CLOCK_SLACK_MS;
        const hasSetIt = (earlier: KeyChange): boolean =>
          earlier.after?.expiresAtMs === expiresAtMs && earlier.before?.expiresAtMs !== expiresAtMs;
        if ((change.before ?? change.after) === null) {
          // Several writes have made this key and removed it. A revert of the removal alone may have brought it back.
          const wasMade = isSelected && position < change.position && 2 * index + 2 === writes.length;
          const restore = wasMade && this.#later.restoreAfter(number, change.position);
          if (restore) changes.push({ ...change, ...restore });
        } else if (isExpiry ? changes.some(hasSetIt) : isSelected) changes.push(change);
        else this.#later.noteDeleted(number, change.position);
      }
      return { number: after + turn + 1, container: `db${container}`, id, changes };
    });
  }

  /** After `load(most)`: the writes that it has left out. */
  get leftOut(): number {
    return this.#survey.leftOut;
  }

  /** After `load(most)`: the next keys after that number, each with its single changes, oldest first. */
  changesAfter(after: number): readonly (Omit<KeySubject, 'changes'> & { readonly changes: readonly KeyChange[] })[] {
    return this.#index.batchAfter(after, Infinity).map(({ number, container, id, writes }) => ({
      number,
      container: `db${container}`,
      id,
      changes: changesIn(writes).filter((change) => (change.before ?? change.after) !== null),
    }));
  }

  async *#script(
    { set, base }: ShardHistory,
    shard: number,
    joins: boolean,
    counting: Promise<void>,
  ): AsyncGenerator<ReplicationFrame> {
    await counting;
    const { backups, signal } = this.#history;
    const [survey, followed] = [this.#survey, this.#followed[shard]!];
    const script = new KeySnapshotScript({
      index: this.#index,
      survey,
      joins,
      onOtherWrite: (command, write) => this.#touch(command, write),
    });
    for await (const entry of base ? readRdbAsDumpPayloads(set, base.file, (key) => survey.isNeeded(key), signal) : [])
      yield* arrivalsOf(script.restore(entry), 0);
    for await (const commands of followed.reader.read(backups.stream, followed.pieces, signal)) {
      if (joins) for (const command of commands) this.#noteWholeDatabase(command, followed);
      yield* arrivalsOf(script.takeAll(commands.map(this.definitions.withCompactions)), commands[0]!.atMs);
    }
    yield* arrivalsOf(script.end(), 0);
  }

  #touch(command: ReplicatedCommand, write: KeyWrite): void {
    if (command.atMs < this.#fromMs) return;
    const { database, key } = write;
    const isFollowed = this.#goneSize > 0 && !this.#survey.isNeeded(key);
    const subject = isFollowed ? this.#index.follow(database, key) : this.#index.find(database, key);
    if (subject === undefined) return;
    this.laterWrites += 1;
    this.#later.note(subject, command, write);
  }

  #noteWholeDatabase(command: ReplicatedCommand, { reach, pieces }: FollowedShard): void {
    const { name, kind, atMs, position, database } = command;
    if (kind === 'script' || (kind === 'swap' && atMs >= this.#fromMs))
      throw appError('unsupported', 'revert.command-not-followed', { command: name });
    if (kind !== 'flush' || this.#survey.meetsRules(command)) return;
    const seen = pieces.flatMap(({ slots }) => slots);
    const isAlone = this.#followed.filter((each) => each.reach === reach).length === 1;
    const ranges = isAlone ? null : (seen.findLast(({ fromMs }) => fromMs <= atMs) ?? seen[0]!).ranges;
    const container = name === 'FLUSHDB' ? `db${database}` : null;
    this.#flushes.push({ position, container, ranges });
    if (this.skipped.length === 0 && (container === null ? this.#merged.size > 0 : this.#merged.has(container)))
      this.skipped.push({ namespace: container ?? 'Redis', name, reason: 'removed' });
  }
}

function changesIn(copies: readonly IndexedWrite[]): readonly KeyChange[] {
  return Array.from({ length: copies.length / 2 }, (_, index) => {
    const [before, after] = [copies[2 * index]!, copies[2 * index + 1]!];
    return {
      before: keySnapshotValue(before),
      after: keySnapshotValue(after),
      position: after.position,
      atMs: before.atMs,
      offset: after.offset,
      command: after.operation,
    };
  });
}
