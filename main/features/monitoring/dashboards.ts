// Dashboards for Grafana: what public ones leave out, which is the cluster as a whole. Data sources are a variable, because a file that is
// provisioned cannot be asked for one.

import { maintenanceTrafficPromql } from './figures-there.ts';

interface Panel {
  readonly title: string;
  readonly exprs: Readonly<Record<string, string>>;
  readonly unit?: string;
  /** Each server a line of states instead of a curve. */
  readonly isBand?: boolean;
}

interface Dashboard {
  readonly name: string;
  readonly title: string;
  /** Whose connections can be chosen. */
  readonly of: string;
  readonly panels: readonly Panel[];
}

const HERE = 'connection="$connection"';
const rate = (metric: string, by = 'instance'): string => `sum by (${by}) (rate(${metric}{${HERE}}[$__rate_interval]))`;

export const GRAFANA_DASHBOARDS: readonly Dashboard[] = [
  {
    name: 'redis-cluster',
    title: 'Redis Cluster, shard by shard',
    of: 'redis_up',
    panels: [
      { title: 'Who serves', isBand: true, exprs: { '{{instance}}': `redis_up{${HERE}}` } },
      { title: 'Slots served, of 16384', exprs: { slots: `max(redis_cluster_slots_ok{${HERE}})` } },
      {
        title: 'Replicas of each primary',
        exprs: {
          '{{instance}}': `redis_connected_slaves{${HERE}} and on (instance) redis_instance_info{${HERE},role="master"}`,
        },
      },
      { title: 'Commands per second', exprs: { '{{instance}}': rate('redis_commands_processed_total') } },
      { title: 'Commands per second, by command', exprs: { '{{cmd}}': rate('redis_commands_total', 'cmd') } },
      {
        title: 'Memory against its limit',
        unit: 'percentunit',
        exprs: { '{{instance}}': `redis_memory_used_bytes{${HERE}} / (redis_memory_max_bytes{${HERE}} > 0)` },
      },
      {
        title: 'Hit rate',
        unit: 'percentunit',
        exprs: {
          'hit rate': `sum(rate(redis_keyspace_hits_total{${HERE}}[$__rate_interval])) / (sum(rate(redis_keyspace_hits_total{${HERE}}[$__rate_interval])) + sum(rate(redis_keyspace_misses_total{${HERE}}[$__rate_interval]))) unless on () ${maintenanceTrafficPromql(HERE, '$__rate_interval')}`,
        },
      },
      { title: 'Keys evicted per second', exprs: { '{{instance}}': rate('redis_evicted_keys_total') } },
      { title: 'Clients', exprs: { '{{instance}}': `redis_connected_clients{${HERE}}` } },
      { title: 'Keys', exprs: { '{{instance}}': `sum by (instance) (redis_db_keys{${HERE}})` } },
    ],
  },
  {
    name: 'mongodb-set',
    title: 'MongoDB replica set',
    of: 'mongodb_up',
    panels: [
      {
        title: 'State of each member: 1 primary, 2 secondary',
        isBand: true,
        exprs: { '{{instance}}': `mongodb_mongod_replset_my_state{${HERE}}` },
      },
      {
        title: 'Replication lag',
        unit: 's',
        exprs: { '{{name}}': `max by (name) (mongodb_mongod_replset_member_replication_lag{${HERE}})` },
      },
      { title: 'Operations per second', exprs: { '{{type}}': rate('mongodb_op_counters_total', 'type') } },
      { title: 'Connections', exprs: { '{{instance}}': `mongodb_connections{${HERE},state="current"}` } },
      {
        title: 'Mean time of an operation, in microseconds',
        exprs: {
          '{{type}}': `${rate('mongodb_mongod_op_latencies_latency_total', 'type')} / ${rate('mongodb_mongod_op_latencies_ops_total', 'type')}`,
        },
      },
      {
        title: 'Operations that wait',
        exprs: { '{{instance}}': `mongodb_mongod_global_lock_current_queue{${HERE},type="total"}` },
      },
      {
        title: 'Cache in use',
        unit: 'percentunit',
        exprs: {
          '{{instance}}': `mongodb_mongod_wiredtiger_cache_bytes{${HERE},type="total"} / ignoring (type) mongodb_mongod_wiredtiger_cache_max_bytes{${HERE}}`,
        },
      },
      {
        title: 'Documents scanned for each one returned',
        exprs: {
          'scanned / returned': `sum(rate(mongodb_mongod_metrics_query_executor_total{${HERE},state="scanned_objects"}[$__rate_interval])) / sum(rate(mongodb_mongod_metrics_document_total{${HERE},state="returned"}[$__rate_interval]))`,
        },
      },
    ],
  },
  {
    name: 'marsad',
    title: 'What Marsad found out',
    of: 'marsad_connection_up',
    panels: [
      { title: 'Problems on the board', exprs: { '{{health}}': `marsad_problems{${HERE}}` } },
      { title: 'Runs under way', exprs: { runs: `marsad_runs_under_way{${HERE}}` } },
      {
        title: 'Members that may fail before majority writes stop',
        exprs: { members: `marsad_mongo_spare_writers{${HERE}}` },
      },
      { title: 'Oplog window', unit: 's', exprs: { window: `marsad_mongo_oplog_window_seconds{${HERE}}` } },
      {
        title: 'Age of the newest backup',
        unit: 's',
        exprs: { age: `time() - marsad_backup_newest_timestamp_seconds{${HERE}}` },
      },
    ],
  },
];

const DATASOURCE = { type: 'prometheus', uid: '${datasource}' };
const WIDTH = 12;
const HEIGHT = 8;

export function grafanaDashboardFile({ name, title, of, panels }: Dashboard): string {
  const document = {
    uid: `marsad-${name}`,
    title,
    tags: ['marsad'],
    schemaVersion: 38,
    refresh: '30s',
    time: { from: 'now-6h', to: 'now' },
    templating: {
      list: [
        { name: 'datasource', type: 'datasource', query: 'prometheus' },
        {
          name: 'connection',
          type: 'query',
          datasource: DATASOURCE,
          refresh: 2,
          query: { query: `label_values(${of}, connection)`, refId: 'connection' },
        },
      ],
    },
    panels: panels.map(({ title: heading, exprs, unit = 'short', isBand = false }, place) => ({
      id: place + 1,
      title: heading,
      type: isBand ? 'state-timeline' : 'timeseries',
      datasource: DATASOURCE,
      gridPos: { x: (place % 2) * WIDTH, y: Math.floor(place / 2) * HEIGHT, w: WIDTH, h: HEIGHT },
      fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
      targets: Object.entries(exprs).map(([legendFormat, expr], index) => ({
        refId: String.fromCodePoint(65 + index),
        datasource: DATASOURCE,
        expr,
        legendFormat,
      })),
    })),
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}
