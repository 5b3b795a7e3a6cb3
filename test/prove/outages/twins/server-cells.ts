// The cures of one Redis server: its limits, its users and its clients.

import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeCertificates } from '../../../../main/lab/servers/certificates.ts';
import { shiftedClocks } from '../../../fixtures/processes/shifted-clock.ts';
import { cellsOf, type Cell } from './cell.ts';
import { ADMIN, cluster, replicated, repliesOf } from './redis-site.ts';

const SHOP = { username: 'shop', password: 'p' };
const overTcp = (node) => node.open({ ...ADMIN, host: node.host, commandTimeout: undefined });

/** The board sees a refusal only while clients run into it. */
function withTraffic(scene, send) {
  const timer = setInterval(send, 100);
  return { ...scene, later: async () => clearInterval(timer) ?? scene.later?.() };
}

async function full(it) {
  await it.app.write('{b}', { bytes: 100_000 });
  await it.nodes[0].send('CONFIG SET maxmemory 8mb');
  return { ...it, problem: /OOM/ };
}

async function crowded(site) {
  const it = await replicated(site, [['maxclients 200'], ['maxclients 50']]);
  const idle = Array.from({ length: 184 }, () => overTcp(it.nodes[0]));
  await Promise.all(idle.map((client) => client.ping()));
  await it.nodes[0].until('CLIENT LIST', /idle=7/);
  return { ...it, problem: /idle-clients/ };
}

async function unwritable(site) {
  const it = await replicated(site, [[]]);
  const file = join(it.nodes[0].folder, 'dump.rdb');
  rmSync(file);
  mkdirSync(file);
  await it.nodes[0].send('BGSAVE');
  await it.nodes[0].until('INFO persistence', /bgsave_status:err/);
  const repair = async () => rmSync(file, { recursive: true, force: true });
  return { ...it, problem: /save-failed/, repair, later: repair };
}

async function stalledReader(site) {
  const it = await replicated(site, [['maxmemory 20mb']]);
  const reader = overTcp(it.nodes[0]);
  await reader.ping();
  reader.stream.pause().write('MONITOR\r\n');
  await it.nodes[0].until('CLIENT LIST', /flags=O/);
  for (let round = 0; round < 20; round += 1) await it.nodes[0].send('EXISTS', 'x'.repeat(1e6));
  return { ...it, problem: /client-buffer/, later: async () => reader.stream.destroy() };
}

async function paused(site) {
  const it = await replicated(site);
  await it.nodes[0].send('CLIENT PAUSE 600000 WRITE');
  void Promise.allSettled([overTcp(it.nodes[0]).set('waiting', 1)]);
  return { ...it, problem: /PAUSE/, later: () => it.nodes[0].send('CLIENT UNPAUSE') };
}

async function stuckFailover(site) {
  const it = await replicated(site);
  const [primary, replica] = it.nodes;
  await replica.send('CLIENT PAUSE 600000 WRITE');
  await it.app.write('unapplied');
  await primary.send('FAILOVER');
  void Promise.allSettled([overTcp(primary).set('waiting', 1)]);
  return { ...it, problem: /FAILOVER/, later: () => replica.send('CLIENT UNPAUSE') };
}

async function denied(site, ofReplica) {
  const it = await replicated(site, [['user shop on >p ~* +get'], [`user shop on >p ${ofReplica}`]]);
  it.app.login = SHOP;
  return withTraffic({ ...it, problem: /NOPERM/ }, () => it.nodes[0].sendAll([['SET', 'cart', '1']], SHOP));
}

/** Its certificate expires in two days. */
async function expiring(site) {
  const [old, renewed] = [site.folderOf('old'), site.folderOf('renewed')];
  const longAgo = (await shiftedClocks(site.folder)).environment(-88 * 86_400);
  const files = [await makeCertificates(old, 90, longAgo), await makeCertificates(renewed)];
  const caFile = join(site.folder, 'authorities.crt');
  writeFileSync(caFile, files.map((each) => readFileSync(each.caFile)).join(''));
  const { certFile, keyFile } = files[0];
  const it = await replicated(site, [
    ['bind 127.0.0.1', 'tls-port 6380', 'tls-auth-clients no', `tls-cert-file ${certFile}`, `tls-key-file ${keyFile}`],
  ]);
  Object.assign(it.connection.redis, { seeds: ['127.0.0.1:6380'], tls: { caFile } });
  return { ...it, problem: /certificate/, renew: async () => cpSync(renewed, old, { recursive: true }) };
}

async function busy(site, script) {
  const it = await replicated(site, [['busy-reply-threshold 100']]);
  void Promise.allSettled([overTcp(it.nodes[0]).eval(`${script} while true do end`, 0)]);
  await it.nodes[0].until('PING', /BUSY/);
  return { ...it, problem: /BUSY|unreachable/ };
}

export const SERVER_CELLS: readonly Cell[] = [
  ...cellsOf('raise-memory', async (site) => full(await replicated(site)), {
    async 'unequal nodes'(site) {
      const it = await full(await cluster(site, 3, (at) => [`maxmemory ${['20mb', '10mb', '16gb'][at]}`]));
      return { ...it, runs: /raise-memory:0/, keeps: repliesOf(it.nodes.slice(1), 'CONFIG GET maxmemory') };
    },
    'no memory to spare': async (site) => ({ ...(await full(await replicated(site))), untrue: /can spare/ }),
  }),
  ...cellsOf('raise-clients', crowded, {
    async 'a pool that is idle on purpose, and a smaller replica'(site) {
      const it = await crowded(site);
      return {
        ...it,
        keeps: () => Promise.all([it.nodes[0].send('CONFIG GET timeout'), it.nodes[1].send('CONFIG GET maxclients')]),
      };
    },
  }),
  ...cellsOf('save-again', (site) => unwritable(site).then((it) => ({ ...it, byHand: it.repair })), {
    'the folder is not repaired': async (site) => ({ ...(await unwritable(site)), runs: /^save-again:7$/ }),
  }),
  ...cellsOf('disconnect', stalledReader, {
    async 'another client on the same machine'(site) {
      const it = await stalledReader(site);
      const other = overTcp(it.nodes[0]);
      return { ...it, runs: /disconnect:0/, later: () => other.ping().then(it.later) };
    },
  }),
  ...cellsOf('unpause', paused, {
    async 'somebody else’s failover'(site) {
      const it = await paused(site);
      const [old, successor] = it.nodes;
      await successor.send('REPLICAOF NO ONE');
      it.connection.redis.seeds.pop();
      async function later() {
        await old.send(`REPLICAOF ${successor.host} 6379`);
        for (const node of it.nodes)
          await node.sendAll([
            ['CLIENT', 'UNPAUSE'],
            ['CONFIG', 'REWRITE'],
          ]);
      }
      return { ...it, untrue: /nobody is failing over/, later };
    },
  }),
  ...cellsOf('abort-failover', stuckFailover, {
    async 'a replica that has died meanwhile'(site) {
      const it = await stuckFailover(site);
      await it.nodes[1].stop();
      return it;
    },
  }),
  ...cellsOf('grant', (site) => denied(site, '~* +get'), {
    async 'other rules on the replica'(site) {
      const it = await denied(site, '~public:* +get +strlen');
      return {
        ...it,
        keeps: () =>
          it.nodes[1].sendAll(
            [
              ['GET', 'saved:0'],
              ['STRLEN', 'public:0'],
            ],
            SHOP,
          ),
      };
    },
  }),
  ...cellsOf(
    'copy-user',
    async (site) => ({
      ...(await replicated(site, [['user shop on >p ~* +@all'], []])),
      problem: /user-differs/,
      answers: { from: '127.0.1.1:6379' },
    }),
    {
      async 'a user that is being disabled'(site) {
        const it = await replicated(site, [['user shop on >p ~* +@all'], ['user shop off >p ~* +@all']]);
        return {
          ...it,
          problem: /user-differs/,
          keeps: async () => /shop off/.test(await it.nodes[1].send('ACL LIST')),
        };
      },
    },
  ),
  ...cellsOf('reload-certificate', (site) => expiring(site).then((it) => ({ ...it, byHand: it.renew })), {
    'the files are not replaced': async (site) => ({ ...(await expiring(site)), runs: /^reload-certificate:7$/ }),
  }),
  ...cellsOf('redis.kill-script', (site) => busy(site, ''), {
    'a script that has written': (site) => busy(site, 'redis.call("SET", "half", 1)'),
  }),
];
