// The cures of a Redis primary with replicas, with and without Sentinels.

import assert from 'node:assert/strict';
import { cellsOf, type Cell } from './cell.ts';
import { cutOff, loseForGood, replicated, repliesOf, startRedis } from './redis-site.ts';
import {
  watched,
  untilLonely,
  REPLICATOR,
  PASSWORD,
  LAST_RESORT,
  unlink,
  restartEmpty,
  emptiedAfterBackup,
  split,
  inMinority,
  syncLoop,
  sentinelsShutOut,
  withSentinelOption,
} from './replication-faults.ts';

export const REPLICATION_CELLS: readonly Cell[] = [
  ...cellsOf(
    'promote',
    async (site) => {
      const it = await replicated(site);
      await it.nodes[0].stop();
      return { ...it, problem: /primary-lost/ };
    },
    {
      async 'a partition'(site) {
        const it = await replicated(site);
        await cutOff(site, it.nodes, 1);
        return { ...it, problem: /primary-lost/, runs: /^promote:3$/ };
      },
      async 'the Sentinels have replaced it already'(site) {
        const it = await watched(site);
        await it.nodes[0].stop();
        await it.sentinels[0].until('SENTINEL REPLICAS main', /name,127.0.1.1.*s_down/);
        return { ...it, problem: /node-down/, byHand: async (step) => assert.match(step, /copy its data directory/) };
      },
      async 'a deliberate replica-priority 0'(site) {
        const it = await watched(site, [[], ['replica-priority 0'], ['replica-priority 10']]);
        await it.nodes[2].stop();
        return { ...it, problem: /replica-unfit/, keeps: repliesOf(it.nodes, 'CONFIG GET replica-priority') };
      },
    },
  ),
  ...cellsOf(
    'end-replication',
    async (site) => {
      const it = await replicated(site, [[]]);
      await it.nodes[0].send('REPLICAOF 127.0.6.1 8886');
      return { ...it, problem: /unproven-primary/ };
    },
    {
      async 'the server of a stranger, which wants a password'(site) {
        const it = await replicated(site, [[]]);
        const stranger = await startRedis(site, 6, ['requirepass theirs']);
        await stranger.send('ACL SETUSER dba resetpass >theirs');
        await it.nodes[0].send('REPLICAOF 127.0.6.1 6379');
        return { ...it, problem: /unproven-primary/, runs: /end-replication:0/ };
      },
      async 'a restarted replica whose primary is cut off, and missing in the connection'(site) {
        const it = await replicated(site);
        it.connection.redis.seeds.shift();
        await cutOff(site, it.nodes, 1);
        await it.nodes[1].stop('SIGTERM');
        await it.nodes[1].start();
        return { ...it, problem: /unproven-primary/, untrue: /not a primary of yours/, runs: /^$/ };
      },
    },
  ),
  ...cellsOf('keep-primary', async (site) => ({ ...(await split(site)), answers: { primary: '127.0.1.1:6379' } }), {
    async 'a displaced primary that returns, and that the Sentinels have forgotten'(site) {
      const it = await watched(site, [[], ['replica-priority 0']]);
      await site.connect(it.connection, it.env);
      await it.nodes[0].stop();
      await site.marsad('fleet');
      assert.equal(
        (await site.marsad('run', 'redis.set-primary', 'primary=127.0.2.1:6379', 'silent=stopped', '--yes')).code,
        0,
      );
      await it.nodes[0].start();
      await it.app.write('on-displaced', { to: it.nodes[0] });
      return { ...it, problem: /displaced-primary/, answers: { primary: '127.0.2.1:6379' }, runs: /keep-primary:0/ };
    },
    async 'the person chooses the wrong one'(site) {
      const it = await split(site);
      return {
        ...it,
        answers: { primary: '127.0.2.1:6379' },
        runs: /keep-primary:0/,
        keeps: repliesOf(it.nodes, 'CONFIG GET min-replicas-to-write'),
      };
    },
  }),
  ...cellsOf(
    'repoint',
    async (site) => {
      const it = await replicated(site);
      await it.nodes[1].send('REPLICAOF 127.0.5.1 6379');
      return { ...it, problem: /wrong-primary/ };
    },
    {
      async 'the only seed returns empty after a promotion'(site) {
        const it = await replicated(site);
        it.connection.redis.seeds.pop();
        await site.connect(it.connection, it.env);
        await site.marsad('fleet');
        await it.nodes[0].stop();
        const { code, stdout, stderr } = await site.marsad(
          'run',
          'redis.set-primary',
          'primary=127.0.2.1:6379',
          'silent=stopped',
          'cures=redis.primary-lost/127.0.1.1:6379',
          '--yes',
        );
        assert.equal(code, 0, stdout + stderr);
        await it.app.write('promoted');
        await restartEmpty(it.nodes[0]);
        assert.equal((await site.marsad('run', 'backup.take', '--yes')).code, 3);
        return { ...it, problem: /split/, runs: /repoint:0/ };
      },
      async 'a primary that has restarted empty'(site) {
        const it = await replicated(site);
        await it.nodes[1].send('REPLICAOF 127.0.5.1 6379');
        await it.nodes[1].send('CONFIG REWRITE');
        await restartEmpty(it.nodes[0]);
        return { ...it, problem: /wrong-primary/, keeps: () => it.nodes[1].send('EXISTS unsaved:0') };
      },
    },
  ),
  ...cellsOf(
    'force-failover',
    async (site) => {
      const it = await watched(site);
      await Promise.all([it.nodes[0], it.sentinels[0], it.sentinels[2]].map((server) => server.stop()));
      await it.sentinels[1].until('SENTINEL MASTER main', /s_down/);
      await untilLonely(it.sentinels[1]);
      return { ...it, problem: /sentinels-lost/, impossible: LAST_RESORT };
    },
    { 'a partition': async (site) => ({ ...(await inMinority(site)), runs: /^force-failover:3$/ }) },
  ),
  ...cellsOf(
    'reset-sentinels',
    async (site) => {
      const it = await watched(site);
      await loseForGood(it.sentinels[2]);
      await it.sentinels[0].until('SENTINEL SENTINELS main', /s_down/);
      it.connection.redis.seeds.pop();
      return { ...it, problem: /sentinel-down/, impossible: LAST_RESORT };
    },
    {
      async 'a partition'(site) {
        const it = await watched(site);
        await cutOff(site, it.nodes, 2, 3);
        await untilLonely(it.sentinels[0]);
        for (const sentinel of it.sentinels.slice(1))
          await sentinel.until('SENTINEL GET-MASTER-ADDR-BY-NAME main', /^127.0.2.1/);
        return { ...it, problem: /sentinels-lost/, impossible: LAST_RESORT, runs: /^reset-sentinels:3$/ };
      },
    },
  ),
  ...cellsOf(
    'fewer-replicas',
    async (site) => {
      const it = await replicated(site);
      await it.nodes[0].send('CONFIG SET min-replicas-to-write 2');
      return { ...it, problem: /NOREPLICAS/ };
    },
    {
      async 'a partition, behind which the replica was promoted'(site) {
        const it = await watched(site, [['min-replicas-to-write 1'], []]);
        await cutOff(site, it.nodes, 2, 3);
        for (const sentinel of it.sentinels.slice(1))
          await sentinel.until('SENTINEL GET-MASTER-ADDR-BY-NAME main', /^127.0.2.1/);
        return { ...it, problem: /NOREPLICAS/, later: () => it.app.write('on-isolated', { to: it.nodes[0] }) };
      },
    },
  ),
  ...cellsOf('sentinel-login', sentinelsShutOut, {
    async 'only one Sentinel has a wrong password'(site) {
      const it = await watched(site, [PASSWORD, PASSWORD], ['auth-pass main old']);
      await it.sentinels[2].send('SENTINEL SET main auth-pass wrong');
      await it.nodes[0].send('CLIENT KILL TYPE normal');
      return { ...it, problem: /sentinel-shut-out/, runs: /sentinel-login:0/ };
    },
    async 'Sentinels that must not have the administrator’s login'(site) {
      const it = await sentinelsShutOut(site);
      return {
        ...it,
        untrue: /may use the credentials/,
        keeps: async () => /name=sentinel.*user=dba/.test(await it.nodes[0].send('CLIENT LIST')),
      };
    },
  }),
  ...cellsOf('quorum', (site) => withSentinelOption(site, 'quorum 5', 3, /quorum-too-high/), {
    async 'a quorum that turns failover off on purpose'(site) {
      const it = await withSentinelOption(site, 'quorum 5', 3, /quorum-too-high/);
      return { ...it, untrue: /failover is wanted/, keeps: it.options };
    },
  }),
  ...cellsOf(
    'sentinel-option',
    async (site) => ({
      ...(await withSentinelOption(site, 'down-after-milliseconds 9000', 1, /sentinel-settings/)),
      answers: { value: '9000' },
    }),
    {
      async 'a change that has reached only one Sentinel'(site) {
        const it = await withSentinelOption(site, 'down-after-milliseconds 9000', 1, /sentinel-settings/);
        return { ...it, keeps: it.options };
      },
    },
  ),
  ...cellsOf(
    'node-password',
    async (site) => {
      const it = await replicated(site, [PASSWORD, PASSWORD]);
      await unlink(it.nodes[1], 'masterauth', 'wrong');
      return { ...it, problem: /replication-login/, keeps: () => it.nodes[0].sendAll([['PING']], { password: 'old' }) };
    },
    {
      async 'a primary that has restarted from an old snapshot'(site) {
        const it = await replicated(site, [PASSWORD, PASSWORD]);
        await unlink(it.nodes[1], 'masterauth', 'wrong');
        await it.nodes[1].send('CONFIG REWRITE');
        await it.nodes[0].stop().then(it.nodes[0].start);
        return { ...it, problem: /replication-login/, keeps: () => it.nodes[1].send('EXISTS unsaved:0') };
      },
    },
  ),
  ...cellsOf(
    'rescue',
    async (site) => {
      const it = await replicated(site, [PASSWORD, PASSWORD]);
      await unlink(it.nodes[1], 'masterauth', 'wrong');
      await restartEmpty(it.nodes[0]);
      return { ...it, problem: /replication-login/ };
    },
    {
      async 'a primary that was flushed on purpose'(site) {
        const it = await replicated(site, [PASSWORD, PASSWORD]);
        await unlink(it.nodes[1], 'masterauth', 'wrong');
        await it.nodes[0].send('FLUSHALL');
        return {
          ...it,
          problem: /replication-login/,
          later: async () => assert.equal(await it.nodes[0].send('EXISTS saved:0'), '0'),
        };
      },
    },
  ),
  ...cellsOf(
    'correct-login',
    async (site) => {
      const it = await replicated(site, [REPLICATOR, REPLICATOR, REPLICATOR]);
      await unlink(it.nodes[1], 'masteruser', 'nobody', 'masterauth', 'wrong');
      return { ...it, problem: /replication-login/ };
    },
    {
      async 'no other node has a login, and the password fits another user'(site) {
        const it = await replicated(site, [REPLICATOR.slice(0, 1), REPLICATOR]);
        await unlink(it.nodes[1], 'masteruser', 'nobody');
        return { ...it, problem: /replication-login/, runs: /correct-login:0/ };
      },
      async 'a wrong password, while the primary has no masteruser'(site) {
        const it = await replicated(site, [REPLICATOR.slice(0, 1), REPLICATOR, REPLICATOR]);
        await unlink(it.nodes[1], 'masterauth', 'wrong');
        return { ...it, problem: /replication-login/, runs: /correct-login:0/ };
      },
      async 'a primary that has restarted empty'(site) {
        const it = await replicated(site, [REPLICATOR, REPLICATOR]);
        await unlink(it.nodes[1], 'masteruser', 'nobody');
        await restartEmpty(it.nodes[0]);
        return { ...it, problem: /replication-login/, runs: /^rescue:0$/ };
      },
    },
  ),
  ...[1, 2].map((count): Cell => ({
    cure: 'announce',
    state: `${count} of 2 replicas behind address translation`,
    notOnRedis6: 'Redis 6.2 has no bind-source-addr',
    async setUp(site) {
      const translated = (machine: number) => [`bind-source-addr 127.0.9.${machine}`];
      const it = await watched(site, [[], translated(2), count === 2 ? translated(3) : []]);
      return {
        ...it,
        problem: /replicas-unreachable|replica-misannounced/,
        answers: { server: '127.0.2.1:6379' },
        runs: /announce:0/,
      };
    },
  })),
  {
    cure: 'reset-sentinels',
    state: 'an address that a replica announced earlier',
    async setUp(site) {
      const it = await watched(site, [[], ['replica-announce-ip 127.0.9.2'], []]);
      await unlink(it.nodes[1], 'replica-announce-ip', '127.0.2.1');
      await it.nodes[1].send('CONFIG REWRITE');
      for (const sentinel of it.sentinels) await sentinel.until('INFO sentinel', /slaves=3/);
      return { ...it, problem: /node-down/, impossible: /^Start|exits again/, runs: /reset-sentinels:0/ };
    },
  },
  ...cellsOf(
    'replication-rights',
    async (site) => {
      const user = ['user shop on >p ~* +@read +@write'];
      const it = await replicated(site, [user, user]);
      it.app.login = { username: 'shop', password: 'p' };
      await unlink(it.nodes[1], 'masteruser', 'shop', 'masterauth', 'p');
      return { ...it, problem: /replication-login/ };
    },
    {
      async 'a default user that is off on purpose'(site) {
        const it = await replicated(site);
        for (const node of it.nodes)
          await node.sendAll([
            ['ACL', 'SETUSER', 'default', 'off'],
            ['CONFIG', 'REWRITE'],
            ['CLIENT', 'KILL', 'TYPE', 'master'],
          ]);
        return { ...it, problem: /replication-login/ };
      },
    },
  ),
  ...cellsOf('raise-buffer', (site) => syncLoop(site, '32kb 0 0'), {
    async 'a deliberate time for the soft limit'(site) {
      const it = await syncLoop(site, '32kb 20kb 600');
      const seconds = async (node) =>
        /slave \d+ \d+ (\d+)/.exec(await node.send('CONFIG GET client-output-buffer-limit'))[1];
      return { ...it, runs: /raise-buffer:0/, keeps: () => Promise.all(it.nodes.map(seconds)) };
    },
    async 'a short backlog and tight memory'(site) {
      const lines = ['maxmemory 20mb', 'maxmemory-policy allkeys-lru'];
      const it = await replicated(site, [lines, lines]);
      const overwrite = () => it.app.write('page', { bytes: 5000 });
      const timer = setInterval(overwrite, 200);
      async function later() {
        clearInterval(timer);
        for (let round = 0; round < 100; round += 1) await overwrite();
      }
      // The person enters a size that holds a minute of these writes.
      return { ...it, problem: /backlog/, answers: { value: '150mb' }, runs: /configure:3/, later };
    },
  }),
  ...cellsOf('restore', emptiedAfterBackup, {
    async 'keys that the application has written anew'(site) {
      const it = await emptiedAfterBackup(site);
      await it.nodes[0].send('SET saved:0 newer');
      return { ...it, runs: /restore:[07]/, keeps: () => it.nodes[0].send('GET saved:0') };
    },
  }),
];
