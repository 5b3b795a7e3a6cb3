// Samples what a burst of Redis commands wrote, and compares each sampled key before the burst with the same key after it. Pure.

import { crc32 } from 'node:zlib';
import type { TimePeriod } from '../../../../shared/model/redis-coverage.ts';
import type { BurstSample, WriteOutcome } from '../../../../shared/model/timeline.ts';
import { EVENT_MERGE_WINDOW_MS } from '../../../../shared/timeline/activity.ts';
import { purposeByName } from '../../../inventory/names.ts';
import type { ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { shapeOfCommand } from '../../revert/ledger/redis-writes.ts';
import { shapeIdOf, shapeKeyOf } from '../../revert/ledger/tally.ts';
import { CLOCK_SLACK_MS } from '../../revert/redis/key-merge.ts';
import { nameOf, WHOLE_VALUE, type FollowedKeys, type KeyPlace, type KeyState } from './followed-keys.ts';

const MOST_SAMPLED = 256;
const FIELDS_OF_WRITE = 16;
/** A script that deletes keys and writes them again has lost nothing, so the keys are compared this long after the burst. */
export const SETTLING_MS = EVENT_MERGE_WINDOW_MS;

export interface Burst extends TimePeriod {
  /** The ids of the shapes of its writes. */
  readonly shapes: readonly string[];
  /** How many writes of those shapes the applications usually send in that time. */
  readonly usualCount: number;
}

/** One sampled write. It names no field if it is about the whole key. */
interface Probe {
  readonly name: string;
  readonly fields: readonly string[];
  readonly shard: number;
  readonly offset: number;
  readonly atMs: number;
  /** A reader that begins in the middle of the stream may not know it. */
  database: number;
  /** The namespace with each id that the name or the field holds. */
  readonly ids: readonly string[];
  isJob: boolean;
  before?: readonly (KeyPlace & KeyState)[];
}

/** The keys of one library or application share their first word: `rq:job:7` and `rq:queue:mail`. */
const namespaceOf = (name: string): string => /^\W*[^\W_]*/.exec(name)![0];

/** A worker takes a job from a list, a set or a sorted set. */
const isTaking = ({ name }: ReplicatedCommand, { effect }: KeyWrite): boolean =>
  effect === 'pop' || (effect === 'remove-members' && !name.startsWith('H'));

/** The stream is shown to it twice: to `choose` for the time of the burst, and then to `observe` from the backup on. */
export class BurstSampler {
  readonly burst: Burst;
  /** Holds the writes whose checksum has no bit of `#skipMask`, so that the sample is even however long the burst is. */
  readonly #probes = new Map<string, Probe>();
  #skipMask = 0;
  readonly #isOfShape = new Map<string, boolean>();
  #byId: Map<string, { readonly probe: Probe }[]> | undefined;
  #byName: Map<string, Probe[]> | undefined;
  #result: BurstSample | undefined;

  constructor(burst: Burst) {
    this.burst = burst;
  }

  /** `commands` have arrived together. */
  choose(commands: readonly ReplicatedCommand[]): void {
    if (commands[0]!.atMs < this.burst.fromMs || commands[0]!.atMs > this.burst.toMs) return;
    const takings = new Set<string>();
    for (const command of commands)
      for (const write of command.transaction === null ? [] : command.writes)
        if (isTaking(command, write)) takings.add(`${command.transaction} ${namespaceOf(nameOf(write.key))}`);
    for (const command of commands) for (const write of command.writes) this.#offer(command, write, takings);
  }

  #offer(command: ReplicatedCommand, write: KeyWrite, takings: ReadonlySet<string>): void {
    const name = nameOf(write.key);
    const fields = command.name.startsWith('H') ? write.members.slice(0, FIELDS_OF_WRITE).map(nameOf) : [];
    const subject = `${name}\0${fields[0] ?? ''}`;
    if ((crc32(subject) & this.#skipMask) !== 0 || this.#probes.has(subject)) return;
    const shape = shapeOfCommand(command, write);
    const key = shapeKeyOf(shape);
    if (!this.#isOfShape.has(key)) this.#isOfShape.set(key, this.burst.shapes.includes(shapeIdOf(key)));
    if (!this.#isOfShape.get(key)) return;
    const [namespace, common] = [namespaceOf(name), shape.container.split(':')];
    const ids = [...name.split(':').filter((part) => !common.includes(part)), ...fields.slice(0, 1)];
    const { shard, offset, atMs, transaction } = command;
    this.#probes.set(subject, {
      name,
      fields,
      shard,
      offset,
      atMs,
      database: write.database,
      ids: ids.map((id) => `${namespace} ${id}`),
      isJob: takings.has(`${transaction} ${namespace}`),
    });
    if (this.#probes.size <= MOST_SAMPLED) return;
    this.#skipMask = 2 * this.#skipMask + 1;
    for (const each of this.#probes.keys()) if ((crc32(each) & this.#skipMask) !== 0) this.#probes.delete(each);
  }

  followIn(keys: FollowedKeys): void {
    const probes = [...this.#probes.values()];
    for (const { name, fields } of probes) keys.follow(name, fields);
    this.#byName = Map.groupBy(probes, ({ name }) => name);
    this.#byId = Map.groupBy(
      probes.flatMap((probe) => probe.ids.map((id) => ({ id, probe }))),
      ({ id }) => id,
    );
  }

  /** Call it before `keys` applies these commands. */
  observe(commands: readonly ReplicatedCommand[], keys: FollowedKeys): void {
    const [{ atMs }, { fromMs, toMs }] = [commands[0]!, this.burst];
    if (atMs > toMs + SETTLING_MS) return void this.result(keys);
    if (atMs < fromMs - SETTLING_MS) return;
    for (const command of commands)
      for (const write of command.writes) {
        const name = nameOf(write.key);
        for (const probe of (atMs >= fromMs && this.#byName!.get(name)) || []) {
          probe.before ??= keys.placesOf(name);
          if (probe.shard === command.shard && probe.offset === command.offset) probe.database = write.database;
        }
        for (const id of isTaking(command, write) ? write.members.flatMap((each) => nameOf(each).split(':')) : [])
          for (const { probe } of this.#byId!.get(`${namespaceOf(name)} ${id}`) ?? []) probe.isJob = true;
      }
  }

  /** The first call compares the keys as `keys` has them then. */
  result(keys: FollowedKeys): BurstSample {
    if (this.#result) return this.#result;
    const changes = [...this.#probes.values()].map((probe) => {
      const isIn = ({ database }: KeyPlace): boolean => database === probe.database;
      // A key that has moved to another shard meanwhile still exists.
      const inShard = (places: readonly (KeyPlace & KeyState)[]): KeyState | undefined =>
        places.find((place) => isIn(place) && place.shard === probe.shard) ?? places.find(isIn);
      return { probe, before: inShard(probe.before ?? []), after: inShard(keys.placesOf(probe.name)) };
    });
    const outcomes = changes.map(({ probe, before, after }) => outcomeOf(probe, before, after));
    // A cache gets a value for each key. One value in place of different ones is no refresh.
    const refreshed = changes.filter((_, index) => outcomes[index] === 'refreshed');
    const distinct = (side: 'before' | 'after'): number =>
      new Set(refreshed.map((change) => contentOf(change[side]!, change.probe.fields))).size;
    const isLevelled = distinct('after') === 1 && distinct('before') > 1;
    const found = { created: 0, unchanged: 0, refreshed: 0, job: 0, unclear: 0, lost: 0 };
    for (const outcome of outcomes) found[outcome === 'refreshed' && isLevelled ? 'lost' : outcome] += 1;
    return (this.#result = { found, scale: this.#skipMask + 1, usualCount: this.burst.usualCount });
  }
}

/** Content that the stream does not show differs from all other content. */
function contentOf({ parts }: KeyState, fields: readonly string[]): unknown {
  const contents = (fields.length > 0 ? fields : [...parts.keys()]).map((field) => parts.get(field));
  return contents.find((content) => typeof content === 'symbol') ?? contents.join();
}

function outcomeOf({ name, fields, atMs, isJob }: Probe, before?: KeyState, after?: KeyState): WriteOutcome {
  const [endedMs, endsMs] = [before?.expiresAtMs ?? Infinity, after?.expiresAtMs ?? Infinity];
  if (before === undefined || endedMs <= atMs + CLOCK_SLACK_MS) return 'created';
  // The hash was too large to be read.
  if (fields.length > 0 && before.parts.has(WHOLE_VALUE) && after?.parts.has(WHOLE_VALUE)) return 'unclear';
  const had = [...before.parts.keys()].filter((part) => fields.length === 0 || fields.includes(part));
  if (had.length === 0) return 'created';
  const isGone = had.some((part) => !after?.parts.has(part)) || endsMs < endedMs - CLOCK_SLACK_MS;
  const isReplaced = had.some((part) => after?.parts.get(part) !== before.parts.get(part));
  if (!isGone && !isReplaced) return 'unchanged';
  if (isJob) return 'job';
  if (endedMs === Infinity) return 'lost';
  // The application has given this key an end, as it does to a cache and to a session. The stream does not tell the two apart.
  if (isReplaced && after && had.every((part) => after.parts.has(part)))
    return endsMs < Infinity ? 'refreshed' : 'lost';
  return purposeByName(name).purpose === 'sessions' ? 'lost' : 'unclear';
}
