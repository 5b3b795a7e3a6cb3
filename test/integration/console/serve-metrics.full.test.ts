// Metrics as a Prometheus reads them: by the names that public dashboards ask for, and only for who has the token.

import assert from 'node:assert/strict';
import { readFile, stat } from 'node:fs/promises';
import { test } from 'node:test';
import { serveMetrics } from '../../../main/api/browser/serve-metrics.ts';
import { startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

/** Of three public dashboards and rule packs each; among them all that the dashboard of redis_exporter asks for. */
const REDIS_NAMES =
  'up uptime_in_seconds blocked_clients instance_info cluster_state cluster_slots_fail connected_clients config_maxclients ' +
  'rejected_connections_total memory_used_bytes memory_max_bytes memory_used_rss_bytes commands_total ' +
  'commands_duration_seconds_total net_input_bytes_total net_output_bytes_total db_keys db_keys_expiring ' +
  'keyspace_hits_total keyspace_misses_total expired_keys_total evicted_keys_total connected_slaves ' +
  'master_repl_offset rdb_last_save_timestamp_seconds commands_processed_total';
const REPLICA_NAMES = 'slave_info master_link_up master_sync_in_progress master_last_io_seconds_ago slave_repl_offset';
const MONGO_NAMES =
  'up version_info instance_uptime_seconds mongod_replset_my_state mongod_replset_number_of_members connections ' +
  'op_counters_total mongod_op_latencies_latency_total mongod_op_latencies_ops_total mongod_global_lock_current_queue ' +
  'mongod_metrics_cursor_open mongod_metrics_document_total mongod_metrics_query_executor_total memory asserts_total ' +
  'extra_info_page_faults_total mongod_metrics_ttl_deleted_documents_total mongod_replset_member_replication_lag ' +
  'mongod_replset_member_election_date mongod_replset_member_ping_ms mongod_replset_member_last_heartbeat ' +
  'mongod_replset_oplog_head_timestamp mongod_replset_oplog_tail_timestamp mongod_metrics_repl_buffer_count ' +
  'mongod_metrics_repl_apply_ops_total mongod_metrics_repl_apply_batches_total_milliseconds ' +
  'mongod_metrics_repl_network_getmores_total_milliseconds mongod_metrics_get_last_error_wtimeouts_total ' +
  'mongod_metrics_get_last_error_wtime_total_milliseconds ' +
  'mongod_wiredtiger_concurrent_transactions_available_tickets';

const servers = await testServers();
const [cluster, set] = await Promise.all([
  servers.redisCluster({ nodeTimeoutMs: 60_000 }),
  servers.mongoSet({ settings: { electionTimeoutMillis: 60_000 } }),
]);
const folder = await servers.newFolder('metrics');
const { app, host, profileId } = await startConsole({
  lifetime: servers.lifetime,
  folder,
  redisSeeds: cluster.seeds,
  mongo: { seeds: set.seeds, name: set.name },
});
servers.lifetime.add(app.watch('fleet.watch', { profileId }, { onState: () => undefined }));
const { port, tokenFile, close } = await serveMetrics(app, host.paths.data, 0);
servers.lifetime.add(close);
const token = (await readFile(tokenFile, 'utf8')).trim();

const ask = (path: string, authorization = `Bearer ${token}`): Promise<Response> =>
  fetch(`http://127.0.0.1:${port}${path}`, { headers: { authorization } });

async function scrape(target: string): Promise<string> {
  const response = await ask(`/scrape?target=${encodeURIComponent(target)}`);
  assert.equal(response.status, 200);
  return response.text();
}

const missingIn = (page: string, prefix: string, names: string): string[] =>
  names.split(' ').filter((name) => !new RegExp(`^${prefix}_${name}[{ ]`, 'm').test(page));

const valueIn = (page: string, metric: string): number =>
  Number(new RegExp(`^${metric}(?:\\{.*\\})? (\\S+)$`, 'm').exec(page)?.[1]);

test('every server is listed, and has the figures that dashboards ask for', async () => {
  const groups = await waitFor(async () => {
    const listed = (await (await ask('/sd')).json()) as readonly { readonly targets: readonly string[] }[];
    return listed.length === 9 && listed;
  });
  const targets = groups.flatMap((group) => group.targets);
  const [primary] = cluster.nodes;
  const client = primary!.connect();
  for (let key = 0; key < 30; key += 1) await client.set(`k${key}`, '1').catch(() => null); // another node has it
  const page = await scrape(`redis://127.0.0.1:${primary!.port}`);
  assert.deepEqual(missingIn(page, 'redis', REDIS_NAMES), []);
  const info = await client.info('memory');
  client.disconnect();
  const used = Number(/used_memory:(\d+)/.exec(info)![1]);
  assert.ok(Math.abs(valueIn(page, 'redis_memory_used_bytes') / used - 1) < 0.2);
  const replicaPage = await scrape(`redis://127.0.0.1:${cluster.nodes.at(-1)!.port}`);
  assert.deepEqual(missingIn(replicaPage, 'redis', REPLICA_NAMES), []);
  const mongo = targets.find((target) => target.startsWith('mongodb:'))!;
  assert.deepEqual(missingIn(await scrape(mongo), 'mongodb', MONGO_NAMES), []);
});

test('what Marsad itself knows, and a server that is down', async () => {
  await waitFor(async () => {
    const own = await (await ask('/metrics')).text();
    assert.equal(valueIn(own, 'marsad_connection_up'), 1);
    assert.equal(valueIn(own, 'marsad_redis_slots_served'), 16_384);
    assert.equal(valueIn(own, 'marsad_mongo_spare_writers'), 1);
    return true;
  });
  const victim = cluster.nodes.at(-1)!;
  await victim.kill();
  assert.equal(valueIn(await scrape(`redis://127.0.0.1:${victim.port}`), 'redis_up'), 0);
});

test('nothing without the token, which its owner alone can read; no server that is no part of a connection', async () => {
  for (const authorization of ['', 'Bearer', `Bearer ${token}x`, token])
    assert.equal((await ask('/metrics', authorization)).status, 401);
  assert.equal((await stat(tokenFile)).mode & 0o077, 0);
  assert.equal((await ask('/scrape?target=redis://127.0.0.1:1')).status, 404);
  assert.equal((await ask('/elsewhere')).status, 404);
});
