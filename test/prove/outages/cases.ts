// The outages that the proof brings about, what the board has to say first, and what a person does where only a person can act.

import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { LabServerLocation } from '../../../main/school/class-lab/platform.ts';
import type { LabTopologyName } from '../../../shared/model/school/class-lab.ts';
import type { LabFaultName } from '../../../shared/model/school/faults.ts';
import { NO_LOADED_COUNT } from './twins/cell.ts';

/** What a person can do on the machines. */
export interface Hands {
  /** The server that the first problem names. */
  readonly named: LabServerLocation;
  /** The shell commands that the board printed. */
  readonly commands: readonly string[];

  /** With the vendors' tools on its path. */
  shell(command: string): string;
  place(name: string): LabServerLocation;
  /** Stops it if it runs, does `meanwhile`, and starts it with its usual program and options. */
  restart(server: LabServerLocation, meanwhile?: () => Promise<unknown>): Promise<void>;
  /** Ends the fault's clients, and opens the network. */
  stopCulprit(): Promise<void>;
}

export interface OutageCase {
  readonly fault: LabFaultName;
  readonly shape: LabTopologyName;
  /** The title and cause of the first problem. */
  readonly says: RegExp;
  /** The runbooks of the cure, in order. */
  readonly runs: readonly string[];
  /** The servers do not come back, so the last alternative is taken. */
  readonly isPermanent?: true;
  /** So many problems have to be cured, one after the other. */
  readonly rounds?: number;
  /** A further problem that has to be cured, unless the servers recover from it in time. */
  readonly mayFollow?: RegExp;
  /** What `marsad fleet --log` says, where no running server knows the cause. */
  readonly logSays?: RegExp;
  readonly byHand?: (hands: Hands) => Promise<unknown>;
  /** Values that no server knows, for each time that a runbook is run. */
  readonly fillsIn?: (hands: Hands) => Readonly<Record<string, readonly Readonly<Record<string, string>>[]>>;
  /** The fault itself destroys acknowledged data. */
  readonly losesData?: true;
  /** The problem tells of the past, so it stays. */
  readonly stays?: true;
  readonly needsBackup?: true;
  readonly isSplit?: true;
}

const restartNamed = ({ restart, named }: Hands): Promise<void> => restart(named);
const dataOf = ({ folder }: LabServerLocation): string => join(folder, 'data');
const emptyNamed = ({ restart, named }: Hands): Promise<void> =>
  restart(named, () => rename(dataOf(named), `${dataOf(named)}.old`).then(() => mkdir(dataOf(named))));

const on = (shape: LabTopologyName, cases: readonly Omit<OutageCase, 'shape'>[]): OutageCase[] =>
  cases.map((each) => ({ ...each, shape }));

export const OUTAGE_CASES: readonly OutageCase[] = [
  ...on('cluster', [
    {
      fault: 'closed-announce-port',
      says: /cluster-announce-port/,
      runs: ['redis.announce'],
      // The lab's servers are behind forwarded ports.
      fillsIn: ({ named }) => ({ 'redis.announce': [{ address: named.address }] }),
    },
    {
      fault: 'blocked-bus',
      says: /cluster bus .* is unreachable/,
      runs: [],
      byHand: ({ stopCulprit }) => stopCulprit(),
    },
    { fault: 'outdated-replica', says: /cluster-replica-validity-factor/, runs: ['redis.failover'], isPermanent: true },
    { fault: 'disputed-slot', says: /disagree about the owner of slot/, runs: ['redis.repair-slots'] },
    {
      fault: 'cut-nodes-file',
      says: /is down/,
      logSays: /nodes.conf is damaged/,
      runs: [],
      stays: true,
      byHand: ({ restart, named }) =>
        restart(named, () =>
          Promise.all(['nodes.conf', 'appendonlydir'].map((name) => rm(join(named.folder, name), { recursive: true }))),
        ),
    },
    { fault: 'no-failover', says: /cluster-replica-no-failover/, runs: ['redis.failover'] },
    { fault: 'stray-keys', says: /keys of slots that it does not own/, runs: ['redis.repair-slots'] },
    {
      fault: 'lost-shard',
      says: /No replica of shard \d is up/,
      runs: ['redis.give-up-shard'],
      isPermanent: true,
      losesData: true,
    },
    {
      fault: 'half-forgotten',
      says: /Only some nodes have forgotten/,
      runs: ['redis.remove-node'],
    },
    {
      fault: 'lost-primaries',
      says: /There is no majority/,
      mayFollow: /will not take over automatically/,
      runs: ['redis.failover'],
    },
    { fault: 'new-addresses', says: /run at new addresses/, runs: ['redis.meet-nodes'] },
    { fault: 'unmet-nodes', says: /stopped before CLUSTER MEET/, runs: ['redis.command', 'redis.command'] },
    { fault: 'stuck-slot', says: /migration is in progress or was interrupted/, runs: ['redis.repair-slots'] },
    {
      fault: 'unwritable-snapshot',
      says: /could not save its data/,
      runs: ['redis.command'],
      byHand: async ({ commands, named, shell }) =>
        /^d.* dump.rdb$/m.test(shell(commands[0]!)) && rm(join(named.folder, 'dump.rdb'), { recursive: true }),
    },
  ]),
  ...on('sentinel', [
    {
      fault: 'older-replica',
      says: /too old to sync/,
      runs: [],
      byHand: restartNamed,
    },
    {
      fault: 'damaged-aof',
      says: /is down/,
      logSays: /AOF is damaged/,
      runs: [],
      byHand: ({ restart, named, shell }) =>
        restart(named, async () => {
          const folder = join(named.folder, 'appendonlydir');
          const file = (await readdir(folder)).find((name) => name.endsWith('.incr.aof'))!;
          shell(`echo y | redis-check-aof --fix ${join(folder, file)}`);
        }),
    },
    { fault: 'tiny-sync-buffer', says: /client-output-buffer-limit disconnects/, runs: ['redis.configure'] },
    {
      fault: 'connection-flood',
      says: /Idle connections are using up maxclients/,
      runs: ['redis.configure'],
      byHand: ({ stopCulprit }) => stopCulprit(),
    },
    { fault: 'nothing-to-evict', says: /volatile-lru it has nothing to evict/, runs: ['redis.configure'] },
    { fault: 'too-few-replicas', says: /is down/, runs: [], byHand: restartNamed },
    {
      fault: 'empty-restart',
      says: /restarted without its data/,
      runs: ['backup.restore'],
      // Its configuration file has an AOF.
      byHand: async () => undefined,
      needsBackup: true,
    },
    {
      fault: 'hidden-replicas',
      says: /replica-announce-port/,
      runs: ['redis.announce', 'redis.set-primary'],
      fillsIn({ place }) {
        const [primary, replicas] = [place('redis-2').address, place('redis-3').address];
        return {
          'redis.announce': [{ server: primary }, { server: replicas }],
          'redis.set-primary': [{ primary, replicas }],
        };
      },
    },
    {
      fault: 'three-primaries',
      says: /Split brain/,
      runs: ['redis.set-primary'],
      isSplit: true,
      fillsIn: ({ place }) => ({ 'redis.set-primary': [{ primary: place('redis-1').address }] }),
    },
    { fault: 'stalled-monitor', says: /buffer.*MONITOR/, runs: ['redis.disconnect-client'] },
    {
      fault: 'dead-sentinels',
      says: /Too few Sentinels respond/,
      runs: ['redis.sentinel-failover', 'redis.sentinel-reset'],
      isPermanent: true,
      rounds: 2,
    },
  ]),
  ...on('sentinel-auth', [
    { fault: 'wrong-auth-pass', says: /auth-pass/, runs: ['redis.sentinel-login'] },
    { fault: 'no-masterauth', says: /masterauth is missing/, runs: ['redis.node-password'] },
  ]),
  ...on('set', [
    { fault: 'skipped-version', says: /is down/, logSays: /featureCompatibilityVersion/, runs: [], byHand: emptyNamed },
    { fault: 'forgotten-lock', says: /fsyncLock/, runs: ['mongo.unblock'] },
    { fault: 'lost-majority', says: /is down/, runs: ['mongo.force-reconfigure'], isPermanent: true },
    { fault: 'waiting-index', says: /commit quorum/, runs: ['mongo.unblock'] },
    { fault: 'stale-member', says: /too stale/, runs: ['mongo.resync-member'], byHand: emptyNamed },
    {
      fault: 'full-volume',
      says: /is down/,
      logSays: /disk is full/,
      runs: [],
      byHand: ({ restart, named }) => restart(named, () => rm(join(dataOf(named), 'WiredTiger.lock'))),
    },
    { fault: 'never-initiated', says: /not initiated/, runs: ['mongo.initiate'], losesData: true },
    { fault: 'no-candidate', says: /priority 0/, runs: ['mongo.force-reconfigure'], isPermanent: true },
    { fault: 'leaked-connections', says: /connection/, runs: [], byHand: ({ stopCulprit }) => stopCulprit() },
    {
      fault: 'rollback',
      says: /rolled back writes/,
      runs: [],
      stays: true,
      async byHand({ commands, shell }) {
        if (!shell(commands[0]!).includes('paid-during-partition')) throw new Error('the lost write is not shown');
      },
    },
    {
      fault: 'second-set',
      says: /Split brain/,
      runs: [],
      isSplit: true,
      async byHand({ restart, place, commands: [move], shell }) {
        const member = place('mongo-1');
        await restart(member, async () => shell(`${move} && mkdir ${dataOf(member)}`));
      },
    },
    {
      fault: 'moved-members',
      says: /addresses that its configuration does not have/,
      runs: ['mongo.force-reconfigure'],
    },
  ]),
  ...on('arbiter', [
    { fault: 'lone-arbiter', says: /is down/, runs: ['mongo.change-member'], isPermanent: true, stays: true },
  ]),
  ...on('secure', [
    {
      fault: 'expired-members',
      says: /certificates? .*expired/,
      runs: ['mongo.renew-certificates'],
      byHand: ({ restart, place }) => Promise.all([1, 2, 3].map((number) => restart(place(`mongo-${number}`)))),
    },
    { fault: 'other-keyfile', says: /keyfile/, runs: [], byHand: restartNamed },
  ]),
];

/** Says why an outage cannot be played on this version of Redis. */
export function obstacleOn(version: string, { fault, shape }: OutageCase): string | undefined {
  if (!version.startsWith('6.'))
    return fault === 'half-forgotten' && !version.startsWith('7.0.')
      ? 'from Redis 7.2, CLUSTER FORGET spreads by gossip'
      : undefined;
  if (fault === 'empty-restart') return NO_LOADED_COUNT;
  const needsRedis7 =
    shape === 'cluster' || ['older-replica', 'damaged-aof', 'tiny-sync-buffer', 'wrong-auth-pass'].includes(fault);
  return needsRedis7 ? 'the class lab brings it about only from Redis 7' : undefined;
}
