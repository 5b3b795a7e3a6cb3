// Samples the names in a backup and in the stream after it, which name every key, the old and the live ones. The plan, its checks, the
// preview and the run of a revert all ask for that, so each goes on where the last one ended, and decodes only what was saved since.

import type { ShardReplayPlan } from '../../../shared/model/redis-coverage.ts';
import { KeySampler, type SampledKeys } from '../../inventory/key-sampler.ts';
import { mergeByTime, ReplicatedCommandReader, type ReplicatedCommand } from '../redis/decoder/command-reader.ts';
import { readRdbSourceServer } from '../redis/replay/history.ts';
import type { RedisRevertSource } from '../revert/redis/change-set.ts';
import type { OpenedBackup } from '../set/open-set.ts';
import { HeldJobs } from './held-jobs.ts';
import { sampleBackupKeys, sampleCommand } from './old-data.ts';

export type HistorySource = Pick<RedisRevertSource, 'backups' | 'point' | 'signal'>;

export interface HistorySample {
  readonly keys: SampledKeys;
  /** False if the time ran out. */
  readonly isWhole: boolean;
  readonly held: HeldJobs['keys'];
}

interface Reading {
  readonly sampler: KeySampler;
  readonly heldAtMs: number | undefined;
  readonly held: HeldJobs | undefined;
  readonly readers: readonly ReplicatedCommandReader[];
}

const KEPT_MS = 5 * 60_000;

let last: { readonly reading: Reading; readonly routes: readonly string[]; readonly timer: NodeJS.Timeout } | undefined;

/** Names the bytes that a shard's history is made of. A failover or a merge of slices gives a text that does not begin with the former one. */
const routeOf = ({ manifest }: OpenedBackup, { baseShard, offset, pieces }: ShardReplayPlan): string =>
  [
    [manifest.files.map(({ sha256 }) => sha256), baseShard, offset],
    ...pieces.map(({ sliceId, file, replicationId, from, to }) => [sliceId, file, replicationId, from, to]),
  ]
    .map((each) => JSON.stringify(each))
    .join('');

function readersOf(set: OpenedBackup, shards: readonly ShardReplayPlan[]): Promise<ReplicatedCommandReader[]> {
  const readers = shards.map(async ({ baseShard, offset }, shard) => {
    const base = baseShard === null ? null : set.manifest.redis!.shards[baseShard]!;
    return new ReplicatedCommandReader(offset, (await readRdbSourceServer({ set, base })).database, shard);
  });
  return Promise.all(readers);
}

const readOn = ({ backups, point, signal }: HistorySource, readers: readonly ReplicatedCommandReader[]) =>
  mergeByTime(readers.map((reader, shard) => reader.read(backups.stream, point.shards[shard]!.pieces, signal)));

export async function* commandsOf(source: HistorySource): AsyncGenerator<readonly ReplicatedCommand[]> {
  const { backups, point, signal } = source;
  yield* readOn(source, await readersOf(await backups.open(point.setId, { signal }), point.shards));
}

/** `untilMs` is by `performance.now()`. With `heldAtMs` it tells in which keys workers held jobs at that time. */
export async function sampleHistory(source: HistorySource, untilMs: number, heldAtMs?: number): Promise<HistorySample> {
  const { backups, point, signal } = source;
  const set = await backups.open(point.setId, { signal });
  const routes = point.shards.map((shard) => routeOf(set, shard));
  // Only one caller may go on with it, and a reading that fails or is cut short is not put back.
  const earlier = takeLast();
  const goesOn =
    earlier?.routes.length === routes.length &&
    earlier.routes.every((route, shard) => routes[shard]!.startsWith(route)) &&
    (heldAtMs === undefined || heldAtMs === earlier.reading.heldAtMs);
  const reading = goesOn
    ? earlier.reading
    : {
        sampler: new KeySampler(),
        heldAtMs,
        held: heldAtMs === undefined ? undefined : new HeldJobs(heldAtMs),
        readers: await readersOf(set, point.shards),
      };
  const { sampler, held, readers } = reading;
  const sample = (isWhole: boolean): HistorySample => ({ keys: sampler.keys, isWhole, held: held?.keys ?? [] });
  const isWhole = goesOn || (await sampleBackupKeys(set, { sampler, untilMs, signal, held }));
  for await (const commands of readOn(source, readers)) {
    if (performance.now() > untilMs) return sample(false);
    for (const command of commands) {
      sampleCommand(sampler, command);
      held?.take(command);
    }
  }
  takeLast();
  if (isWhole) last = { reading, routes, timer: setTimeout(takeLast, KEPT_MS).unref() };
  return sample(isWhole);
}

function takeLast(): typeof last {
  const taken = last;
  last = undefined;
  clearTimeout(taken?.timer);
  return taken;
}
