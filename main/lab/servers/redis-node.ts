// Starts one node of Redis on loopback: standalone, or as a still empty member of a cluster.

import { dirname } from 'node:path';
import { quoteRedisConfValue } from '../../../shared/writers/redis-conf.ts';
import { findProgram } from '../programs/programs.ts';
import { freePorts } from './free-ports.ts';
import { startRedisProcess, type RedisProcess, type ServerTlsFiles } from './redis-process.ts';
import type { ServerHandle } from './server-process.ts';

export interface RedisUser {
  readonly name: string;
  readonly password: string;
  /** ACL rules, `~* &* +@all` for everything. */
  readonly rules: string;
}

export interface RedisNodeOptions {
  /** Created when missing; one server per folder. */
  readonly folder: string;
  /** The files of modules to load. */
  readonly modules?: readonly string[] | undefined;
  /** Default: a free one. */
  readonly port?: number;
  /** Path of redis-server; found when absent. */
  readonly program?: string;
  /** Makes it a cluster node (without slots until somebody gives it some). */
  readonly cluster?: { readonly busPort?: number; readonly nodeTimeoutMs?: number };
  /** Of the default user. */
  readonly password?: string;
  readonly users?: readonly RedisUser[];
  readonly tls?: ServerTlsFiles;
  /** Further lines of redis.conf, `{ maxmemory: '64mb' }`. They win over the defaults here. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Options of the start command, which override the file. */
  readonly args?: readonly string[];
  readonly onSpawn?: (server: ServerHandle) => void;
}

export interface RedisNodeHandle extends RedisProcess {
  /** Port of the cluster bus; null for a standalone server. */
  readonly busPort: number | null;
}

export async function startRedisNode(options: RedisNodeOptions): Promise<RedisNodeHandle> {
  const port = options.port ?? (await freePorts(1))[0]!;
  const busPort = options.cluster ? (options.cluster.busPort ?? (await freePorts(1))[0]!) : null;
  const { folder, password, users = [], modules = [], tls, onSpawn } = options;
  const node = await startRedisProcess({
    kind: 'redis',
    program: options.program ?? (await findProgram('redis-server')).path,
    folder,
    port,
    password,
    tls,
    onSpawn,
    args: options.args ?? [],
    settings: settingsOf(options, port, busPort),
    lines: [
      ...users.map((user) => `user ${user.name} on ${quoteRedisConfValue(`>${user.password}`)} ${user.rules}`),
      ...modules.map((file) => `loadmodule ${quoteRedisConfValue(file)}`),
    ],
    // A module that was copied from a server may need libraries that were copied with it.
    ...(modules.length > 0 && {
      env: { LD_LIBRARY_PATH: [process.env['LD_LIBRARY_PATH'], ...modules.map(dirname)].filter(Boolean).join(':') },
    }),
  });
  return Object.assign(node, { busPort });
}

function settingsOf(
  { cluster, password, tls, settings }: RedisNodeOptions,
  port: number,
  busPort: number | null,
): Readonly<Record<string, string>> {
  return {
    appendonly: 'yes',
    save: '""',
    'repl-diskless-sync-delay': '0',
    'set-proc-title': 'no', // the command line keeps naming the folder, by which leftovers are recognised
    ...(cluster && {
      'cluster-enabled': 'yes',
      // Redis 6 has no setting for it, and always takes this one.
      ...(busPort !== port + 10_000 && { 'cluster-port': String(busPort) }),
      'cluster-node-timeout': String(cluster.nodeTimeoutMs ?? 5000),
      ...(tls && { 'tls-cluster': 'yes' }),
    }),
    ...(password !== undefined && {
      requirepass: quoteRedisConfValue(password),
      masterauth: quoteRedisConfValue(password),
    }),
    ...settings,
  };
}
