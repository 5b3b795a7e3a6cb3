// The behaviours of Redis that Marsad's safety checks and verdicts rely on. A new check that trusts a reply adds its row here.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { processCommandLine } from '../../../main/kit/platform/process-table.ts';
import type { RedisProcess } from '../../../main/lab/servers/redis-process.ts';
import { countHiddenKeys } from '../../../main/servers/redis/keys/hidden-keys.ts';
import { isHistoryWithin } from '../../../main/servers/redis/health/history.ts';
import { hasPausedClient, maxmemoryUsageBytes } from '../../../main/servers/redis/health/server-state.ts';
import type { RedisInfo } from '../../../main/servers/redis/reading/parse-info.ts';
import type { TestNodeOptions } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

export const VERSIONS = ['redis-6.2', 'redis-7.0', 'redis-8.8', 'valkey-9.1'] as const;
type Version = (typeof VERSIONS)[number];

export interface Server {
  readonly handle: RedisProcess;
  connect(): Redis;
  /** An error is a reply that begins with `-`. */
  send(command: string, ...more: string[]): Promise<string>;
  info(): Promise<RedisInfo>;
}

export interface Scene {
  node(options?: TestNodeOptions): Promise<Server>;
  pair(): Promise<readonly [primary: Server, replica: Server]>;
  /** One Sentinel, which monitors the primary as `lab`. */
  sentinel(): Promise<readonly [sentinel: Server, primary: Server]>;
  /** A slot that no other row uses, in a cluster that the rows share. `key` lies in it, and `holder` has a stray copy of it. */
  strandedKey(): Promise<{
    owner: Server;
    holder: Server;
    key: string;
    slot: string;
    ownerId: string;
    holderId: string;
  }>;
}

interface Behaviour {
  readonly says: string;
  /** The files below `main/` that rely on it. */
  readonly usedBy: readonly string[];
  /** The versions on which it does not hold, and what Marsad does there. */
  readonly except?: { readonly on: readonly Version[]; readonly instead: string };
  holds(scene: Scene): Promise<boolean>;
}

const WRITING_SCRIPT = ['EVAL', "return redis.call('incr', 'jobs')", '0'] as const;
const SLOTS = 'runbooks/redis/slots';

async function pausedWithWaitingScript({ node }: Scene): Promise<Server> {
  const server = await node();
  await server.send('CLIENT PAUSE 60000 WRITE');
  const waiting = server.connect().call(...WRITING_SCRIPT);
  const isAnswered = Promise.allSettled([waiting]).then(() => true);
  await Promise.race([isAnswered, waitFor(async () => (await server.info()).get('blocked_clients') === '1')]);
  return server;
}

export const BEHAVIOURS: readonly Behaviour[] = [
  // Stopping writes.
  {
    says: 'min-replicas-to-write rejects a command, and a transaction that was queued before',
    usedBy: ['runbooks/redis/set-primary/stop-writes.ts'],
    async holds({ node }) {
      const server = await node();
      const client = server.connect();
      await client.call('MULTI').then(() => client.call('SET', 'a', '1'));
      await server.send('CONFIG SET min-replicas-to-write 1000000');
      await Promise.allSettled([client.call('EXEC')]);
      return (await server.send('SET b 1')).startsWith('-NOREPLICAS') && (await server.send('DBSIZE')) === '0';
    },
  },
  {
    says: 'min-replicas-to-write rejects the writes of a script',
    usedBy: ['runbooks/redis/set-primary/stop-writes.ts'],
    except: { on: ['redis-6.2'], instead: 'The server is paused as well.' },
    async holds({ node }) {
      const server = await node({ settings: { 'min-replicas-to-write': '1000000' } });
      return /NOREPLICAS/.test(await server.send(...WRITING_SCRIPT));
    },
  },
  {
    says: 'CLIENT PAUSE WRITE holds a script, and lets REPLICAOF pass',
    usedBy: ['runbooks/redis/set-primary/stop-writes.ts', 'runbooks/redis/sentinel-failover/hold-writes.ts'],
    async holds(scene) {
      const server = await pausedWithWaitingScript(scene);
      return (await server.send('REPLICAOF NO ONE')) === 'OK' && (await server.send('DBSIZE')) === '0';
    },
  },
  {
    says: 'INFO or CLIENT LIST shows a pause',
    usedBy: ['servers/redis/health/service-check.ts'],
    async holds(scene) {
      const server = await pausedWithWaitingScript(scene);
      const actions = (await server.info()).get('paused_actions');
      return actions === undefined ? hasPausedClient(await server.send('CLIENT LIST')) : actions !== 'none';
    },
  },
  {
    says: 'REPLICAOF with a port that is no number changes nothing',
    usedBy: ['runbooks/redis/sentinel-failover/hold-writes.ts'],
    async holds({ node }) {
      const server = await node();
      return (
        (await server.send('REPLICAOF 127.0.0.1 x')).startsWith('-ERR') && /^master/.test(await server.send('ROLE'))
      );
    },
  },

  // Comparing copies.
  {
    says: 'the replication ids and offsets show whether a promoted replica has every write of its former primary',
    usedBy: ['servers/redis/health/history.ts', 'runbooks/copies/server-copy.ts'],
    async holds({ pair }) {
      const [primary, replica] = await pair();
      await primary.send('SET a 1');
      await waitFor(async () => (await replica.send('GET a')) === '1');
      await replica.send('REPLICAOF NO ONE');
      const isWithin = async () => isHistoryWithin(await primary.info(), await replica.info());
      const before = await isWithin();
      await primary.send('SET b 1');
      return before && !(await isWithin());
    },
  },
  {
    says: 'a replica that has never synced reports -1, keeps its keys, refuses PSYNC, and counts the REPLICAOF',
    usedBy: [
      'fleet/diagnosis/redis/replication-causes.ts',
      'servers/redis/health/replica-fitness.ts',
      'backup/take/rescue-backup.ts',
    ],
    async holds({ node }) {
      const [server, gone] = [await node(), await node()];
      await gone.handle.kill();
      await server.send('SET a 1');
      await server.send(`REPLICAOF 127.0.0.1 ${gone.handle.port}`);
      const info = await server.info();
      return (
        info.get('master_link_down_since_seconds') === '-1' &&
        info.has('cmdstat_replicaof') &&
        (await server.send('GET a')) === '1' &&
        (await server.send('PSYNC ? -1')).startsWith('-NOMASTERLINK')
      );
    },
  },
  {
    says: 'INFO tells how many keys were loaded at the start, and how many bytes were replicated',
    usedBy: ['servers/redis/health/info-states.ts'],
    except: { on: ['redis-6.2'], instead: 'Only a console that saw the keys before reports an empty restart.' },
    async holds({ node }) {
      const info = await (await node()).info();
      return info.get('rdb_last_load_keys_loaded') === '0' && info.get('total_net_repl_input_bytes') === '0';
    },
  },

  // Memory, users and scripts.
  {
    says: 'a replica ignores its maxmemory',
    usedBy: ['servers/redis/health/replica-fitness.ts', 'runbooks/redis/parity/parity.ts'],
    async holds({ pair }) {
      const [primary, replica] = await pair();
      await replica.send('CONFIG SET maxmemory-policy allkeys-lru');
      await replica.send('CONFIG SET maxmemory 1');
      for (const key of ['a', 'b']) await primary.send(`SET ${key} 1`);
      await waitFor(async () => (await replica.send('GET b')) === '1');
      return (await replica.send('DBSIZE')) === '2';
    },
  },
  {
    says: 'the replication backlog counts against maxmemory',
    usedBy: ['runbooks/redis/configure/impact.ts'],
    async holds({ pair }) {
      const [primary] = await pair();
      await primary.send('CONFIG SET repl-backlog-size 16mb');
      for (let turn = 0; turn < 160; turn += 1) await primary.send('SET a', 'x'.repeat(100_000));
      return maxmemoryUsageBytes(await primary.info()) > 15_000_000;
    },
  },
  {
    says: 'INFO counts rejected writes by their error',
    usedBy: ['servers/redis/health/refusal-counter.ts'],
    async holds({ node }) {
      const server = await node({ settings: { maxmemory: '1' } });
      await server.send('SET a 1');
      const info = await server.info();
      return info.get('errorstat_OOM') === 'count=1' && /rejected_calls=1\b/.test(info.get('cmdstat_set') ?? '');
    },
  },
  {
    says: 'ACL DRYRUN tells whether a user may send a command',
    usedBy: [`${SLOTS}/safety/checks.ts`],
    except: {
      on: ['redis-6.2'],
      instead: 'A missing right stops the migration at its first key, which stays where it is.',
    },
    async holds({ node }) {
      const server = await node({ users: [{ name: 'reader', password: 'p', rules: '~* +@read' }] });
      return /^[^-].*' command/.test(await server.send('ACL DRYRUN reader DEL a'));
    },
  },
  {
    says: 'SCRIPT KILL refuses to end a script that has written',
    usedBy: ['runbooks/redis/kill-script/kill-script.ts'],
    async holds({ node }) {
      const server = await node({ settings: { 'lua-time-limit': '10' } });
      void server.send('EVAL', "redis.call('set', 'a', 1) while true do end", '0');
      await waitFor(async () => (await server.send('PING')).startsWith('-BUSY'));
      const reply = await server.send('SCRIPT KILL');
      await server.handle.kill();
      return reply.startsWith('-UNKILLABLE');
    },
  },

  // Sentinels.
  {
    says: 'a Sentinel connects again when its auth-pass changes',
    usedBy: ['runbooks/redis/sentinel-login/sentinel-login.ts'],
    except: { on: ['redis-6.2'], instead: 'The Sentinel is reset as well.' },
    async holds({ sentinel }) {
      const [watcher, primary] = await sentinel();
      const connection = async () =>
        /^id=(\d+) .* name=sentinel-\w+-cmd /m.exec(await primary.send('CLIENT LIST'))?.[1];
      const before = await waitFor(connection);
      await watcher.send('SENTINEL SET lab auth-pass new');
      // A Sentinel pings once a second, so it has used its connection after three more pings.
      const pings = async () => Number(/calls=(\d+)/.exec((await primary.info()).get('cmdstat_ping') ?? '')?.[1] ?? 0);
      const enough = (await pings()) + 3;
      await waitFor(async () => (await pings()) >= enough);
      return (await connection()) !== before;
    },
  },

  // Restarts.
  {
    says: 'an option overrides the file that CONFIG REWRITE has written, and the process title does not show it',
    usedBy: ['runbooks/redis/nodes/lasting-change.ts'],
    async holds({ node }) {
      const server = await node({ args: ['--timeout', '77'], settings: { 'set-proc-title': 'yes' } });
      await server.send('CONFIG SET timeout 88');
      const saved = await server.send('CONFIG REWRITE');
      const title = processCommandLine(server.handle.pid);
      await server.handle.kill().then(() => server.handle.restart());
      return (
        saved === 'OK' && !title.includes('--timeout') && (await server.send('CONFIG GET timeout')) === 'timeout,77'
      );
    },
  },
  {
    says: 'INFO counts CONFIG SET and CONFIG RESETSTAT apart from CONFIG GET',
    usedBy: ['runbooks/redis/nodes/lasting-change.ts'],
    except: { on: ['redis-6.2'], instead: 'The origin of a value that differs from the file is reported as unknown.' },
    async holds({ node }) {
      const server = await node();
      for (const command of ['RESETSTAT', 'SET timeout 1']) await server.send(`CONFIG ${command}`);
      const info = await server.info();
      return info.has('cmdstat_config|set') && info.has('cmdstat_config|resetstat') && !info.has('cmdstat_config');
    },
  },

  // Slots.
  {
    says: 'COUNTKEYSINSLOT counts the keys of a slot that the node does not own',
    usedBy: ['servers/redis/health/read-views.ts', `${SLOTS}/steps.ts`, 'runbooks/redis/repair-slots/examine.ts'],
    except: { on: ['redis-8.8'], instead: 'The next two rows give their number and their slots.' },
    async holds({ strandedKey }) {
      const { holder, slot } = await strandedKey();
      return (await holder.send(`CLUSTER COUNTKEYSINSLOT ${slot}`)) === '1';
    },
  },
  {
    says: 'a stray key is counted in its slot or as a hidden key, and DBSIZE and a snapshot include it',
    usedBy: [
      'servers/redis/keys/hidden-keys.ts',
      'runbooks/redis/remove-node/remove-node.ts',
      'backup/take/rescue-backup.ts',
    ],
    async holds({ strandedKey }) {
      const { holder, slot, key } = await strandedKey();
      const client = holder.connect();
      const hidden = await countHiddenKeys((commands) =>
        Promise.all(commands.map(([name, ...words]) => client.callBuffer(String(name), ...words) as Promise<Buffer>)),
      );
      await holder.send('SAVE');
      return (
        hidden! + Number(await holder.send(`CLUSTER COUNTKEYSINSLOT ${slot}`)) === 1 &&
        (await holder.send('DBSIZE')) === '1' &&
        (await readFile(join(holder.handle.folder, 'dump.rdb'))).includes(key)
      );
    },
  },
  {
    says: 'a node lists the keys of a slot while it imports it, and keeps them when the mark is removed',
    usedBy: [`${SLOTS}/safety/held-keys.ts`, `${SLOTS}/remove-copies.ts`],
    async holds({ strandedKey }) {
      const { holder, slot, key, ownerId } = await strandedKey();
      await holder.send(`CLUSTER SETSLOT ${slot} IMPORTING ${ownerId}`);
      const names = await holder.send(`CLUSTER GETKEYSINSLOT ${slot} 10`);
      await holder.send(`CLUSTER SETSLOT ${slot} STABLE`);
      return names === key && (await holder.send('DBSIZE')) === '1';
    },
  },
  {
    says: 'MIGRATE without REPLACE keeps both copies of a key, and their DUMPs differ with their values',
    usedBy: [`${SLOTS}/migrate-keys.ts`, 'runbooks/redis/repair-slots/adopt-strays.ts'],
    async holds({ strandedKey }) {
      const { owner, holder, slot, key, ownerId } = await strandedKey();
      await owner.send(`SET ${key} newer`);
      await holder.send(`CLUSTER SETSLOT ${slot} IMPORTING ${ownerId}`);
      const reply = await owner.send(`MIGRATE 127.0.0.1 ${holder.handle.port} ${key} 0 5000`);
      const client = holder.connect();
      const [own, , other] = await Promise.all([
        owner.connect().dumpBuffer(key),
        client.asking(),
        client.dumpBuffer(key),
      ]);
      await holder.send(`CLUSTER SETSLOT ${slot} STABLE`);
      return reply.includes('BUSYKEY') && own !== null && other !== null && !own.equals(other);
    },
  },
  {
    says: 'an owner refuses to give away a slot in which it has keys',
    usedBy: [`${SLOTS}/lane.ts`, `${SLOTS}/move.ts`],
    async holds({ strandedKey }) {
      const { owner, slot, key, holderId } = await strandedKey();
      await owner.send(`SET ${key} newer`);
      return (await owner.send(`CLUSTER SETSLOT ${slot} NODE ${holderId}`)).startsWith('-ERR');
    },
  },
  {
    says: 'a primary that holds only stray keys refuses CLUSTER RESET',
    usedBy: ['runbooks/redis/remove-node/remove-node.ts', 'runbooks/redis/create-cluster/create-cluster.ts'],
    async holds({ strandedKey }) {
      const { holder } = await strandedKey();
      return (await holder.send('CLUSTER RESET HARD')).startsWith('-ERR');
    },
  },
  {
    says: 'a primary keeps its stray keys through a restart',
    usedBy: ['runbooks/redis/restart-nodes/plan.ts', 'runbooks/redis/repair-slots/old-copies.ts'],
    except: {
      on: ['redis-8.8', 'valkey-9.1'],
      instead: 'A rescue backup precedes the restart, and the board warns of it.',
    },
    async holds({ strandedKey }) {
      const { holder } = await strandedKey();
      await holder.handle.kill('SIGTERM').then(() => holder.handle.restart());
      await waitFor(async () => (await holder.send('PING')) === 'PONG');
      return (await holder.send('DBSIZE')) === '1';
    },
  },
];
