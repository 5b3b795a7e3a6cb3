// The nodes of a generated cluster as servers on sockets of this machine, in a process of their own. They say as much as real ones do, so that the engine has as
// much to read. They know only what a tick asks.

import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { RedisReading } from '../../../main/redis/redis-access.ts';
import { formatAddress } from '../../../shared/address.ts';
import type { RedisTarget } from '../../../shared/model/profile.ts';
import { redisFiguresOf, type RedisNode } from '../../../shared/model/redis.ts';
import { oncePer } from '../../../shared/once-per.ts';
import { generateCluster } from '../../fixtures/generated-cluster.ts';

/** A real server has about so many more lines in its INFO, which no figure comes from. */
const OTHER_FIELDS = Array.from({ length: 135 }, (_, index) => `another_field_${index}:${index * 1013}\r\n`).join('');

const mapOf = oncePer(({ nodes }: RedisReading): string => Object.values(nodes).map(lineOf).join(''));

const generated = generateCluster(Number(process.argv[2]));
let truth = generated.read();
const addressMap: Record<string, string> = {};
for (const node of Object.values(truth.nodes)) {
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (asked) => answer(socket, asked.toString(), node.id, truth));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  addressMap[formatAddress(node)] = `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
// The parent hears the way to them. With each word of its own it moves them on by a tick.
process.send!({ seeds: Object.values(addressMap).slice(0, 1), addressMap } satisfies RedisTarget);
process.on('message', () => {
  truth = generated.read();
  process.send!('moved on');
});
process.once('disconnect', () => process.exit());

/** The commands of a tick are short: they come in one piece. */
function answer(socket: Socket, asked: string, id: string, cluster: RedisReading): void {
  const node = cluster.nodes[id]!;
  if (node.presence !== 'live') return void socket.destroy();
  const commands = asked.split(/^\*\d+\r\n/m).slice(1);
  const replies = commands.map((command) => {
    if (command.includes('NODES')) return mapOf(cluster).replace(`,shard-id=${id} `, '$&myself,');
    if (command.includes('CLUSTER')) return clusterInfoOf(cluster);
    return command.includes('INFO') ? infoOf(node, cluster) : 'OK';
  });
  socket.write(replies.map((reply) => `$${reply.length}\r\n${reply}\r\n`).join(''));
}

function lineOf(node: RedisNode): string {
  const { id, role, primary, configEpoch, linkState, ranges } = node;
  const address = `${formatAddress(node)}@${node.port + 10_000},,shard-id=${id}`;
  const flags = [role === 'primary' ? 'master' : 'slave', ...node.flags].join();
  const slots = ranges.map(({ from, to }) => ` ${from}-${to}`).join('');
  return `${id} ${address} ${flags} ${primary ?? '-'} 0 0 ${configEpoch} ${linkState}${slots}\n`;
}

function clusterInfoOf({ summary }: RedisReading): string {
  return linesOf({
    cluster_state: 'ok',
    cluster_known_nodes: summary.known,
    cluster_current_epoch: summary.currentEpoch,
  });
}

function infoOf({ id, role, replicationId }: RedisNode, { figures }: RedisReading): string {
  const { usedMemoryBytes, maxMemoryBytes, keys, clients } = redisFiguresOf(figures[id]);
  const grown = Math.round(performance.now());
  const replication =
    role === 'primary'
      ? { role: 'master', connected_slaves: 1, slave0: `ip=10.20.0.1,port=7000,state=online,offset=${grown},lag=0` }
      : { role: 'slave', master_link_status: 'up', slave_repl_offset: grown - 200 };
  const told = linesOf({
    ...{ redis_version: '7.0.15', redis_mode: 'cluster', run_id: id, connected_clients: clients, maxclients: 10_000 },
    ...{ used_memory: usedMemoryBytes, maxmemory: maxMemoryBytes, rdb_last_bgsave_status: 'ok' },
    ...{ total_commands_processed: grown, keyspace_hits: grown, keyspace_misses: grown, total_error_replies: 0 },
    ...{ ...replication, master_replid: replicationId, master_repl_offset: grown, repl_backlog_size: 1_048_576 },
    db0: `keys=${Math.round(keys ?? 0)},expires=0,avg_ttl=0`,
  });
  return told + OTHER_FIELDS;
}

function linesOf(fields: object): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('');
}
