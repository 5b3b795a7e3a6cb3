// The Redis side of a mirror. It lasts as long as both deployments keep their primaries. After a failover or a restart it is opened again, and then
// compares everything, because no log names what was lost.

import type { MoveProgress } from '../../../../shared/model/move.ts';
import type { Shard } from '../../../../shared/model/redis.ts';
import type { Wording } from '../../../../shared/text.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import type { KeyReader } from '../../../servers/redis/bulk/key-reader.ts';
import { walkingKeys } from '../../../servers/redis/bulk/key-walk.ts';
import { KeyWriter, type OpenKeyWrites } from '../../../servers/redis/bulk/key-writer.ts';
import { databasesInUse, databasesOfNode } from '../../../servers/redis/keys/databases.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { findDifferentKeys } from '../../redis/compare-keys.ts';
import { copyKeysFrom } from '../../redis/copy-keys.ts';
import type { KeyCopier } from '../../redis/copy-named-keys.ts';
import { sourceWentBack, type Channel, type ChannelOptions, type NameRefusal } from '../channel.ts';
import type { Names } from '../names.ts';
import { BusyKeys } from './busy-keys.ts';
import { mirrorDefinitions } from './definitions.ts';
import { copyKeyRound } from './key-round.ts';
import { haveSuccessors, OriginReader, processesOf, readOrigins, type Origins } from './origins.ts';
import { readLogEnds, readShards, ShardLogs, startBacklogs, type LogPositions } from './shard-logs.ts';

export interface RedisMirrorState {
  readonly isCopied: boolean;
  /** True if the sides are equal but for what the log names after `positions`. */
  readonly isEqual: boolean;
  readonly comparisonMs: number;
  readonly positions: LogPositions;
  readonly origins: Origins;
  /** The target's primaries, with their replication ids. */
  readonly target: string;
  readonly crossSlot: MoveProgress['crossSlot'];
}

interface Opened {
  readonly shards: Readonly<Record<'source' | 'target', readonly Shard[]>>;
  readonly origins: Origins;
  readonly reader: KeyReader;
  readonly open: OpenKeyWrites;
}

const WATCH_EVERY_MS = 1000;
const DEFINITIONS_AGAIN_MS = 5000;

const idsOf = (shards: readonly Shard[]): string => shards.map(({ primary }) => primary.id).join();
const historiesOf = (shards: readonly Shard[]): string =>
  shards.map(({ primary }) => `${primary.id} ${primary.replicationId}`).join();

export async function openRedisChannel(options: ChannelOptions<RedisMirrorState>): Promise<Channel<RedisMirrorState>> {
  const [from, to, { signal }] = [options.source.redis!, options.target.redis!, options.target];
  // A new backlog comes with a new replication id, which must not pass for a restart.
  if (options.hasLog.target) await startBacklogs(to, await readShards(to, signal), signal);
  const [source, target] = await Promise.all([readShards(from, signal), readShards(to, signal)]);
  const origins = await readOrigins(from, source);
  if (options.saved && !options.isResync && !(await haveSuccessors(from, options.saved.origins, signal)))
    throw sourceWentBack(options, 'redis');
  const writer = await KeyWriter.open({ ...options.target, redis: to });
  const reader = await OriginReader.of(from, origins, signal);
  return new RedisChannel(options, { shards: { source, target }, origins, reader, open: writer.openWrites() });
}

class RedisChannel implements Channel<RedisMirrorState> {
  readonly #options: ChannelOptions<RedisMirrorState>;
  readonly #opened: Opened;
  readonly #copier: KeyCopier;
  readonly #busy: BusyKeys;
  readonly #logs: ShardLogs | null;
  #origins: Origins;
  #isCopied: boolean;
  /** Counts the reasons to compare. `#compared` is the count at which the last whole comparison began. */
  #doubts: number;
  #compared = 0;
  #comparisonMs: number;
  #done = 0;
  #busyKeysAreStale = false;
  #definitionsDueMs = 0;
  #obstacles: readonly Wording[] = [];
  #crossSlot: MoveProgress['crossSlot'];

  constructor(options: ChannelOptions<RedisMirrorState>, opened: Opened) {
    const { saved, changes, source, target, hasLog } = options;
    const { shards, reader, open } = opened;
    [this.#options, this.#opened, this.#copier] = [options, opened, { reader, writes: open.writes }];
    [this.#isCopied, this.#comparisonMs, this.#crossSlot] = [
      saved?.isCopied ?? false,
      saved?.comparisonMs ?? 0,
      saved?.crossSlot ?? null,
    ];
    this.#origins = opened.origins;
    const hasSamePrimaries = processesOf(saved?.origins ?? {}) === processesOf(opened.origins);
    this.#doubts = Number(!saved?.isEqual || saved.target !== historiesOf(shards.target) || !hasSamePrimaries);
    this.#busy = new BusyKeys((database, name) => changes.changed(String(database), name));
    const entersCluster = open.writes.reader.owners.isCluster && !reader.owners.isCluster;
    const listener = {
      busy: this.#busy,
      // The comparison after the first copy finds what has changed until then.
      changed: (database: string, key: string) => void (this.#isCopied && changes.changed(database, key)),
      lostTrack: () => this.doubt(),
      definitionsChanged: () => void (this.#definitionsDueMs = 0),
      crossedSlots: entersCluster ? (example: () => string) => this.#noteCrossSlot(example) : null,
      untilRoom: () => changes.untilRoom(),
    };
    this.#logs = hasLog.source
      ? new ShardLogs(source.redis!, shards.source, saved?.positions ?? {}, listener, target.signal)
      : null;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#opened.reader[Symbol.asyncDispose](), this.#opened.open[Symbol.asyncDispose]()]);
  }

  #noteCrossSlot(example: () => string): void {
    this.#crossSlot = { count: (this.#crossSlot?.count ?? 0) + 1, example: this.#crossSlot?.example ?? example() };
  }

  get #isEqual(): boolean {
    return this.#isCopied && this.#compared === this.#doubts;
  }

  doubt(): void {
    this.#doubts += 1;
    this.#definitionsDueMs = 0;
    this.#busyKeysAreStale = true;
  }

  state(): RedisMirrorState {
    return {
      isCopied: this.#isCopied,
      isEqual: this.#isEqual,
      comparisonMs: this.#comparisonMs,
      positions: this.#logs?.positions ?? {},
      origins: this.#origins,
      target: historiesOf(this.#opened.shards.target),
      crossSlot: this.#crossSlot,
    };
  }

  async reversed(): Promise<RedisMirrorState> {
    const { source, target, hasLog } = this.#options;
    const [positions, origins, shards] = await Promise.all([
      hasLog.target ? readLogEnds(target.redis!, this.#opened.shards.target) : {},
      readOrigins(target.redis!, this.#opened.shards.target),
      readShards(source.redis!, target.signal),
    ]);
    return { ...this.state(), positions, origins, target: historiesOf(shards), crossSlot: null };
  }

  progress(): ReturnType<Channel['progress']> {
    const phase = this.#isEqual ? 'following' : this.#isCopied ? 'verifying' : 'copying';
    return { phase, done: this.#done, obstacles: this.#obstacles, crossSlot: this.#crossSlot };
  }

  get readUpToMs(): number {
    return this.#logs?.readUpToMs ?? monotonicClock.now();
  }

  get clientWrites(): number {
    return this.#logs?.clientWrites ?? 0;
  }

  get finalWorkMs(): number {
    return this.#logs ? 0 : this.#comparisonMs;
  }

  async follow(): Promise<void> {
    const watch = async (): Promise<never> => {
      for (;;) {
        await monotonicClock.sleep(WATCH_EVERY_MS, this.#options.target.signal);
        const shards = await this.#requireSamePrimaries();
        this.#logs?.update(shards);
      }
    };
    await Promise.all([this.#logs?.run(), watch()]);
  }

  /** Returns the shards of the source. */
  async #requireSamePrimaries(): Promise<readonly Shard[]> {
    const { source, target } = this.#options;
    const { shards } = this.#opened;
    const [ofSource, ofTarget, origins] = await Promise.all([
      readShards(source.redis!, target.signal),
      readShards(target.redis!, target.signal),
      readOrigins(source.redis!, shards.source),
    ]);
    if (idsOf(ofSource) !== idsOf(shards.source) || processesOf(origins) !== processesOf(this.#origins))
      throw this.#replacedError(source);
    if (historiesOf(ofTarget) !== historiesOf(shards.target)) throw this.#replacedError(target);
    this.#origins = origins;
    return ofSource;
  }

  #replacedError({ profile: { name } }: ChannelOptions<RedisMirrorState>['source']): Error {
    return appError('conflict', 'move.primary-replaced', { name }, { retryable: true });
  }

  async readToEnd(isFinal: boolean): Promise<void> {
    if (this.#logs) await this.#logs.readToEnd();
    else if (isFinal) this.doubt();
  }

  get needsUpkeep(): boolean {
    return !this.#isEqual || monotonicClock.now() >= this.#definitionsDueMs;
  }

  async upkeep(): Promise<void> {
    const { source, target } = this.#options;
    if (!this.#isCopied) return this.#copyAll();
    if (!this.#isEqual) return this.#compareAll();
    this.#definitionsDueMs = Infinity;
    this.#obstacles = await mirrorDefinitions(source.redis!, target.redis!, target.signal);
    if (this.#obstacles.length > 0)
      this.#definitionsDueMs = Math.min(this.#definitionsDueMs, monotonicClock.now() + DEFINITIONS_AGAIN_MS);
  }

  async #copyAll(): Promise<void> {
    const { source, target: context } = this.#options;
    const inUse = await databasesInUse(
      source.redis!,
      this.#opened.shards.source.map(({ primary }) => primary),
    );
    const copy = {
      context,
      source,
      databases: inUse.map(({ database }) => [database, database] as const),
      patterns: ['*'],
    };
    if (inUse.length > 0) await copyKeysFrom(copy, false, (keys) => (this.#done = keys));
    this.#isCopied = true;
  }

  async #compareAll(): Promise<void> {
    const { source, target, changes } = this.#options;
    await this.#logs?.readToEnd();
    const [doubts, beganMs] = [this.#doubts, monotonicClock.now()];
    const { covers } = await walkingKeys([source.redis!, target.redis!], target.signal, async (...walks) => {
      const inUse = await Promise.all(walks.map((walk) => walk.databases()));
      this.#done = 0;
      for (const database of new Set(inUse.flat())) {
        const before = this.#done;
        const repairs = {
          add: (key: Buffer) => changes.differs(String(database), key.toString('latin1')),
          makeRoom: async () => void (await changes.untilRoom()),
          onCompared: (keys: number) => void (this.#done = before + keys),
        };
        await findDifferentKeys(walks, database, repairs, target.signal);
      }
    });
    await changes.untilCopied();
    // A scan misses keys while slots migrate.
    if (covers === 'part') return monotonicClock.sleep(WATCH_EVERY_MS, target.signal);
    [this.#compared, this.#comparisonMs] = [doubts, Math.round(monotonicClock.now() - beganMs)];
  }

  get hasPendingWrites(): boolean {
    return this.#busy.hasPending;
  }

  copy(changed: Names, doubted: Names): Promise<readonly NameRefusal[]> {
    const { source, changes } = this.#options;
    // The offsets of their copies mean nothing in another history.
    if (this.#busyKeysAreStale) this.#busy.releaseAll();
    this.#busyKeysAreStale = false;
    return copyKeyRound(
      { copier: this.#copier, source: source.redis!, busy: this.#logs && this.#busy, changes },
      changed,
      doubted,
    );
  }

  async confirm(): Promise<boolean> {
    const confirmation = await this.#opened.open.confirm();
    if (confirmation === 'lost') throw this.#replacedError(this.#options.target);
    return confirmation === 'replicated';
  }

  /** Keys that expire are left out of the count, because each server removes them in its own time. */
  async requireEqual(): Promise<void> {
    const { source, target } = this.#options;
    const { shards } = this.#opened;
    const [here, other, key] = await Promise.all([
      countLastingKeys(source.redis!, shards.source),
      countLastingKeys(target.redis!, shards.target),
      this.#busy.findDifferent(this.#copier),
      this.#requireSamePrimaries(),
    ]);
    if (here === other && key === undefined) return;
    const what = key
      ? errorPart('move.copy-differs', { name: printableKeyName(key) })
      : errorPart('move.counts-differ', { here, other });
    throw appError('conflict', 'move.sides-differ', { what });
  }
}

async function countLastingKeys(redis: RedisAccess, shards: readonly Shard[]): Promise<number> {
  const counts = shards.map(async ({ primary: { id } }) =>
    databasesOfNode(redis, id, String(await redis.command(id, ['INFO', 'keyspace']))),
  );
  return (await Promise.all(counts)).flat().reduce((sum, { keys, keysWithTtl = keys }) => sum + keys - keysWithTtl, 0);
}
