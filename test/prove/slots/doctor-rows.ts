// Everything that can be wrong with a slot, made on real servers as it comes about, and what its repair has to bring back. The table is in
// docs/redis.md.

import assert from 'node:assert/strict';
import type { Cluster } from 'ioredis';
import type { RedisClusterHandle } from '../../../main/lab/servers/redis-cluster.ts';
import { AppError } from '../../../shared/errors.ts';
import type { RedisNode } from '../../../shared/model/redis.ts';
import { PATIENCE_MS, waitFor } from '../../fixtures/wait-for.ts';
import { assertEveryStepDone, type Bench } from '../../fixtures/bench/start-bench.ts';

/** A slot with some keys, at `source`; `target` is another primary. */
export interface Patient {
  readonly cluster: RedisClusterHandle;
  readonly bench: Bench;
  readonly client: Cluster;
  readonly slot: number;
  readonly keys: readonly string[];
  readonly source: RedisNode;
  readonly target: RedisNode;
}

export interface Row {
  make(patient: Patient): Promise<unknown>;
  /** What the plan says is wrong. Null: the servers mend it by themselves. */
  readonly says: string | null;
  /** What the plan says that it saw in the slot. Clients can change that before the run begins. */
  readonly sees?: string;
  /** What it warns of. */
  readonly warns?: string;
  /** It names what it has replaced. */
  readonly ends?: 'incomplete';
  /** By the end of its name: what is not as it was written. Null: it is not there. */
  readonly values?: Readonly<Record<string, string | null>>;
  readonly parameters?: (patient: Patient) => Readonly<Record<string, string>>;
  /** After the repair, before anything is compared. */
  after?(patient: Patient): Promise<unknown>;
  /** What is otherwise there. */
  readonly onValkey?: Partial<Row>;
}

export const KEYS = 6;
/** Nobody takes over but who is told to. */
export const NODE_TIMEOUT_MS = 10_000;

const tell = ({ bench }: Patient, { id }: RedisNode, ...words: readonly string[]) =>
  bench.context.redis!.command(id, ['CLUSTER', ...words]);

const mark = (patient: Patient, node: RedisNode, ...words: readonly string[]) =>
  tell(patient, node, 'SETSLOT', String(patient.slot), ...words);

/** Opens the slot at both ends, and sends the first of its keys, as a move does. */
async function send(patient: Patient, count: number, ...options: readonly string[]): Promise<void> {
  const { bench, source, target, keys } = patient;
  await mark(patient, target, 'IMPORTING', source.id);
  await mark(patient, source, 'MIGRATING', target.id);
  const place = [target.host, String(target.port), '', '0', '5000'];
  await bench.context.redis!.command(source.id, ['MIGRATE', ...place, ...options, 'KEYS', ...keys.slice(0, count)]);
}

/** Writes at the target what no client could. */
async function leaveAtTarget(patient: Patient, values: Readonly<Record<string, string>>): Promise<void> {
  const { bench, source, target } = patient;
  await mark(patient, target, 'IMPORTING', source.id);
  for (const [key, value] of Object.entries(values))
    await bench.context.redis!.pipeline(target.id, [['ASKING'], ['SET', key, value]]);
  await mark(patient, target, 'STABLE');
}

/** Its replica takes over. */
async function failOver({ bench }: Patient, { id }: RedisNode): Promise<void> {
  const redis = bench.context.redis!;
  const replica = Object.values((await redis.read()).nodes).find(({ primary }) => primary === id)!;
  await waitFor(
    async () => {
      const [role] = (await redis.command(replica.id, ['ROLE'])) as [string];
      if (role === 'master') return true;
      await redis.command(replica.id, ['CLUSTER', 'FAILOVER']);
      return false;
    },
    { intervalMs: 100 },
  );
}

/** Valkey tells its replicas of the marks, and turns them to whoever takes over. */
const STILL_OPEN = { says: 'now.finish.open', sees: 'seen.half' };

/** The owner hears nothing of the other nodes, or all again. Nobody takes it for dead meanwhile. */
async function setDeaf({ bench, cluster, source }: Patient, isDeaf: boolean): Promise<void> {
  const redis = bench.context.redis!;
  await redis.command(source.id, ['DEBUG', 'DROP-CLUSTER-PACKET-FILTER', isDeaf ? '-2' : '-1']);
  const timeoutMs = String(isDeaf ? PATIENCE_MS : NODE_TIMEOUT_MS);
  for (const id of cluster.byId.keys()) await redis.command(id, ['CONFIG', 'SET', 'cluster-node-timeout', timeoutMs]);
}

/** A run that began before the nodes have told each other everything may leave something to the next. */
const repairTheRest = ({ bench }: Patient) =>
  waitFor(async () => {
    if (await isNothingLeft(bench)) return true;
    assertEveryStepDone(await bench.run('redis.repair-slots', { strays: 'adopt' }));
    return isNothingLeft(bench);
  });

/** True if the runbook finds nothing to repair. */
export async function isNothingLeft(bench: Bench): Promise<boolean> {
  try {
    await bench.plan('redis.repair-slots');
    return false;
  } catch (error) {
    if (error instanceof AppError && error.text?.key === 'redis.no-slot-to-repair') return true;
    throw error;
  }
}

export const ROWS: Readonly<Record<string, Row>> = {
  'the mover died in the middle of a slot': {
    says: 'now.finish.open',
    sees: 'seen.half',
    make: (patient) => send(patient, 3),
  },
  'the answer to a MIGRATE was lost, and its key has been written to since': {
    says: 'now.finish.open',
    sees: 'seen.half',
    values: { 1: 'written since' },
    async make(patient) {
      await send(patient, 2, 'COPY');
      await patient.client.set(patient.keys[1]!, 'written since');
    },
    ends: 'incomplete',
  },
  'the mover died before it opened the owner': {
    says: 'now.close.waiting',
    make: (patient) => mark(patient, patient.target, 'IMPORTING', patient.source.id),
  },
  'the owner was closed by hand, and the receiver has keys': {
    says: 'now.finish.unseen',
    async make(patient) {
      await send(patient, 3);
      await mark(patient, patient.source, 'STABLE');
    },
  },
  'the replica of the owner took over in the middle': {
    says: 'now.finish.orphaned',
    onValkey: STILL_OPEN,
    async make(patient) {
      await send(patient, 3);
      await failOver(patient, patient.source);
    },
  },
  'the replica of the receiver took over in the middle': {
    says: 'now.finish.loop',
    onValkey: STILL_OPEN,
    async make(patient) {
      await send(patient, 3);
      await failOver(patient, patient.target);
    },
  },
  'only the owner is open, and keys have travelled': {
    says: 'now.finish.loop',
    async make(patient) {
      await send(patient, 3);
      await mark(patient, patient.target, 'STABLE');
    },
  },
  'only the owner is open, and no key has travelled': {
    says: 'now.close.loop',
    make: (patient) => mark(patient, patient.source, 'MIGRATING', patient.target.id),
  },
  'all keys have travelled, and nobody said so': {
    says: 'now.finish.open',
    sees: 'seen.arrived',
    make: (patient) => send(patient, KEYS),
  },
  // It hears who has the slot now, and keeps its own mark all the same.
  'the former owner was away when the slot got a new one': {
    says: 'now.close.left',
    onValkey: { says: null },
    async make(patient) {
      const { cluster, source, target } = patient;
      await send(patient, KEYS);
      const former = cluster.byId.get(source.id)!;
      former.pause();
      await mark(patient, target, 'NODE', target.id).finally(() => former.resume());
    },
  },
  'nobody owns it, and it is empty': {
    says: 'now.own',
    warns: 'warning.empty',
    values: Object.fromEntries(Array.from({ length: KEYS }, (_, index) => [index, null])),
    async make(patient) {
      await patient.client.unlink(...patient.keys);
      await tell(patient, patient.source, 'DELSLOTS', String(patient.slot));
    },
  },
  'nobody owns it, and one node has keys': {
    says: 'now.own',
    make: (patient) => tell(patient, patient.source, 'DELSLOTS', String(patient.slot)),
  },
  'nobody owns it, and two nodes have keys': {
    says: 'now.choose',
    async make(patient) {
      await send(patient, 3);
      await mark(patient, patient.target, 'STABLE');
      await tell(patient, patient.source, 'DELSLOTS', String(patient.slot));
    },
    parameters: ({ source }) => ({ owner: source.id, strays: 'adopt' }),
  },
  'two primaries own it after a takeover in a split network': {
    says: 'now.dispute',
    warns: 'warning.choose',
    async make(patient) {
      const { source, target, slot, keys } = patient;
      await leaveAtTarget(patient, { [keys[0]!]: 'of the other side' });
      // They hear nothing of each other for a minute.
      await tell(patient, source, 'FORGET', target.id);
      await tell(patient, target, 'FORGET', source.id);
      await tell(patient, target, 'ADDSLOTS', String(slot));
      await tell(patient, target, 'BUMPEPOCH');
    },
    parameters: ({ source }) => ({ owner: source.id }),
    async after(patient) {
      const { source, target, bench, cluster } = patient;
      const saved = Object.values((await bench.catalogue.read()).rescued ?? {});
      assert.ok(
        saved.some(({ redis }) => redis!.slotsCovered < 16_384),
        'the rival is saved',
      );
      const { port, busPort } = cluster.byId.get(target.id)!;
      await tell(patient, source, 'MEET', target.host, String(port), String(busPort));
      await waitFor(async () => (await bench.context.redis!.viewOf(target.id)).some(({ id }) => id === source.id));
      await repairTheRest(patient);
    },
    // What one node forgets there, all forget.
    onValkey: {
      async make(patient) {
        const { target, slot, keys } = patient;
        await leaveAtTarget(patient, { [keys[0]!]: 'of the other side' });
        await setDeaf(patient, true);
        const words = [['DELSLOTS', String(slot)], ['ADDSLOTS', String(slot)], ['BUMPEPOCH']];
        await patient.bench.context.redis!.pipeline(
          target.id,
          words.map((each) => ['CLUSTER', ...each]),
        );
      },
      async after(patient) {
        await setDeaf(patient, false);
        await repairTheRest(patient);
      },
    },
  },
  'a node was started from an old snapshot': {
    says: 'now.strays',
    values: { '0:more': 'only here' },
    make: (patient) =>
      leaveAtTarget(patient, { [patient.keys[0]!]: 'an old value', [`${patient.keys[0]}:more`]: 'only here' }),
    parameters: () => ({ strays: 'adopt' }),
    ends: 'incomplete',
  },
};
