// The Redis servers of one case, started anew for it, and set up and read with plain commands.

import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { findProgram } from '../../../../main/lab/programs/programs.ts';
import { startRedisProcess, type RedisProcess } from '../../../../main/lab/servers/redis-process.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { Secrets } from '../../../../shared/model/profile.ts';
import { serversIn, STEADY_CLUSTER, type TestServers } from '../../../fixtures/servers.ts';
import { findTestServer } from '../../../fixtures/test-servers.ts';
import { PATIENCE_MS, waitFor } from '../../../fixtures/wait-for.ts';
import type { Site } from '../case.ts';
import { APP, KEEPER, NEIGHBOUR, RedisApplication, TAGS } from './application.ts';
import { reservePorts } from '../ports.ts';
import { connect, HOST, MASTER_NAME, type Entry } from './router.ts';

export interface Shape {
  readonly topology: 'single' | 'replicated' | 'sentinel' | 'cluster';
  /** `redis-7.0` is the lab's own server. */
  readonly version: 'redis-6.2' | 'redis-7.0' | 'redis-8.8' | 'valkey-9.1';
  /** Of each primary. */
  readonly replicas: number;
  readonly database: number;
  /** The default user has a password, and Marsad has a user of its own. */
  readonly hasLogin: boolean;
}

const CONSOLE = { username: 'console', password: 'of-the-console' };
const DEFAULT_PASSWORD = 'of-the-default-user';
const THIRDS = [0, 5461, 10_923, 16_384];

const programs = new Map<Shape['version'], Promise<{ readonly path: string }>>();

export class Node {
  readonly server: RedisProcess;
  readonly #login: typeof KEEPER | undefined;
  #client: Redis | undefined;

  constructor(server: RedisProcess, isSentinel: boolean) {
    this.server = server;
    this.#login = isSentinel ? undefined : KEEPER;
  }

  get port(): number {
    return this.server.port;
  }

  get address(): string {
    return `${HOST}:${this.port}`;
  }

  async send(command: string, ...words: readonly (string | number)[]): Promise<string> {
    if (!this.#client || this.#client.status === 'end') this.#client = connect(this.port, PATIENCE_MS, this.#login);
    return String(await this.#client.call(command, ...words));
  }

  set(setting: string, value: string | number): Promise<string> {
    return this.send('CONFIG', 'SET', setting, value);
  }

  /** One field of INFO. */
  async info(field: string): Promise<string | undefined> {
    return new RegExp(`^${field}:(.*)\r`, 'm').exec(await this.send('INFO'))?.[1];
  }

  async until(field: string, value: string): Promise<void> {
    const what = `${field}:${value} at ${this.address}`;
    await waitFor(async () => (await this.info(field)) === value, { what, intervalMs: 100 });
  }
}

export class RedisSite implements Site {
  readonly area = 'redis';
  readonly shape: Shape;
  readonly secrets: Secrets;
  readonly lifetime: Lifetime;
  application!: RedisApplication;
  isRisky = false;
  hasMemoryLimit = false;
  hasBatchJob = false;
  hasFailedOver = false;
  wasRebalanced = false;
  /** The servers that belong to the deployment, dead ones included. */
  nodes: Node[] = [];
  sentinels: Node[] = [];
  /** An empty server that can join a cluster. */
  spare: Node | undefined;
  #seeds: readonly Node[] = [];
  #servers!: TestServers;
  #nextPort!: () => Promise<number>;

  private constructor(lifetime: Lifetime, shape: Shape) {
    this.lifetime = lifetime;
    this.shape = shape;
    this.secrets = shape.hasLogin ? { redisPassword: CONSOLE.password } : {};
  }

  static async start(lifetime: Lifetime, shape: Shape): Promise<RedisSite> {
    const site = new RedisSite(lifetime, shape);
    site.#nextPort = reservePorts(lifetime);
    site.#servers = await serversIn(lifetime);
    await (shape.topology === 'cluster' ? site.#formCluster() : site.#formGroup());
    site.application = new RedisApplication(lifetime, () => site.entry, shape.database);
    const family = (name: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${name}:${n}`);
    await site.application.load(family('session', 240), 500, ['EX', 86_400]);
    await site.application.load([...family('cart', 40), ...family('cart:{c}', 10), ...family('carton', 10)], 50);
    // A primary sends no writes to a new replica for a moment after its link is up.
    for (const replica of await site.withRole('slave')) await site.caughtUp(replica);
    return site;
  }

  get address(): string {
    const { hasLogin, database, topology } = this.shape;
    const place = `${hasLogin ? `${CONSOLE.username}@` : ''}${this.#seeds.map(({ address }) => address).join(',')}`;
    const path = database === 0 ? '' : `/${database}`;
    return topology === 'sentinel' ? `redis-sentinel://${place}/${MASTER_NAME}${path}` : `redis://${place}${path}`;
  }

  get entry(): Entry {
    const { topology } = this.shape;
    const via = topology === 'cluster' || topology === 'sentinel' ? topology : 'primary';
    return { via, ports: (via === 'cluster' ? this.running : this.#seeds).map(({ port }) => port) };
  }

  get running(): Node[] {
    return this.nodes.filter(({ server }) => server.running);
  }

  /** The running nodes that have this role now. A node that is too busy to say has none. */
  async withRole(role: 'master' | 'slave'): Promise<Node[]> {
    const { running } = this;
    const roles = await Promise.all(running.map((node) => node.info('role').catch(() => undefined)));
    return running.filter((_, index) => roles[index] === role);
  }

  /** The primaries to which the application writes. */
  async serving(): Promise<Node[]> {
    const primaries = await this.withRole('master');
    const answers = await Promise.all(
      primaries.map((node) => Promise.allSettled(TAGS.map((tag) => node.send('EXISTS', tag)))),
    );
    return primaries.filter((_, index) => answers[index]!.some(({ status }) => status === 'fulfilled'));
  }

  async caughtUp(replica: Node): Promise<void> {
    const port = Number(await replica.info('master_port'));
    const offset = Number(await this.nodes.find((node) => node.port === port)!.info('master_repl_offset'));
    await waitFor(async () => Number(await replica.info('slave_repl_offset')) >= offset, {
      what: 'a replica catches up',
    });
  }

  async setNodeTimeout(ms: number = STEADY_CLUSTER.nodeTimeoutMs): Promise<void> {
    if (this.shape.topology === 'cluster') for (const node of this.running) await node.set('cluster-node-timeout', ms);
  }

  /** Restarts every node with its files at another port, as happens to pods. */
  async moveAllNodes(): Promise<void> {
    // A write that was acknowledged after the SAVE would be lost by this fault, and not by Marsad.
    await Promise.all(this.running.map((node) => node.send('CLIENT', 'PAUSE', '60000', 'WRITE')));
    await Promise.all(this.running.map((node) => node.send('SAVE').then(() => node.send('CLUSTER', 'SAVECONFIG'))));
    const old = this.running;
    await Promise.all(old.map(({ server }) => server.kill()));
    this.nodes = await Promise.all(old.map((node) => this.startNode(node)));
    this.#seeds = [...this.nodes];
  }

  /** With `former`, the new node takes over that node's files. */
  async startNode(former?: Node): Promise<Node> {
    const { topology, version, hasLogin } = this.shape;
    const folder = await this.#servers.newFolder('redis');
    for (const file of former ? ['nodes.conf', 'dump.rdb'] : [])
      await copyFile(join(former!.server.folder, file), join(folder, file));
    const settings = {
      save: '""',
      'repl-diskless-sync-delay': '0',
      // The backlog counts against maxmemory, and Valkey's default of 10 MB would leave a small cache no room.
      'repl-backlog-size': '1mb',
      ...(topology === 'cluster' && {
        'cluster-enabled': 'yes',
        'cluster-node-timeout': String(former ? 3000 : STEADY_CLUSTER.nodeTimeoutMs),
      }),
      ...(topology === 'cluster' && version === 'valkey-9.1' && { 'cluster-databases': '16' }),
      ...(hasLogin && { requirepass: DEFAULT_PASSWORD, masterauth: DEFAULT_PASSWORD }),
    };
    const lines = [
      ...[KEEPER, CONSOLE].map(({ username, password }) => `user ${username} on >${password} ~* &* +@all`),
      `user ${APP.username} on >${APP.password} ~* &* +@all -@dangerous +cluster|slots`,
      `user ${NEIGHBOUR.username} on >${NEIGHBOUR.password} ~* +@read +@write +ping +asking +cluster|slots`,
    ];
    const server = await this.#spawn({ folder, settings, lines, password: hasLogin ? DEFAULT_PASSWORD : undefined });
    return new Node(server, false);
  }

  async #spawn(
    options: Omit<Parameters<typeof startRedisProcess>[0], 'kind' | 'program' | 'port'>,
  ): Promise<RedisProcess> {
    const { version } = this.shape;
    if (!programs.has(version))
      programs.set(version, version === 'redis-7.0' ? findProgram('redis-server') : findTestServer(version));
    const { path: program } = await programs.get(version)!;
    const port = await this.#nextPort();
    const server = await startRedisProcess({ kind: 'redis', program, port, ...options });
    this.lifetime.add(() => server.stop());
    return server;
  }

  async #formGroup(): Promise<void> {
    const { topology, replicas, hasLogin, version } = this.shape;
    this.nodes = await Promise.all(Array.from({ length: 1 + replicas }, () => this.startNode()));
    const [primary, ...others] = this.nodes as [Node, ...Node[]];
    await Promise.all(others.map((node) => node.send('REPLICAOF', HOST, primary.port)));
    await Promise.all(others.map((node) => node.until('master_link_status', 'up')));
    this.#seeds = [primary];
    if (topology !== 'sentinel') return;
    const lines = [
      `sentinel monitor ${MASTER_NAME} ${HOST} ${primary.port} 2`,
      `sentinel down-after-milliseconds ${MASTER_NAME} 15000`,
      ...(hasLogin ? [`sentinel auth-pass ${MASTER_NAME} ${DEFAULT_PASSWORD}`] : []),
    ];
    const startSentinel = async (): Promise<Node> => {
      const folder = await this.#servers.newFolder('sentinel');
      const sentinel = new Node(await this.#spawn({ folder, settings: {}, lines, args: ['--sentinel'] }), true);
      // Otherwise a Sentinel reads INFO every 10 s, and misses all that a short case does.
      // A stall of 2 s would also put it into TILT mode, in which it does nothing for 30 s.
      if (version !== 'redis-6.2') await sentinel.send('SENTINEL', 'DEBUG', 'INFO-PERIOD', 500, 'TILT-TRIGGER', 15_000);
      await waitFor(async () => (await sentinel.info('master0'))?.endsWith(`slaves=${replicas},sentinels=3`), {
        what: 'the Sentinels know each other',
        intervalMs: 200,
      });
      return sentinel;
    };
    this.#seeds = this.sentinels = await Promise.all([startSentinel(), startSentinel(), startSentinel()]);
  }

  async #formCluster(): Promise<void> {
    const count = 3 * (1 + this.shape.replicas);
    [this.spare, ...this.nodes] = await Promise.all(Array.from({ length: count + 1 }, () => this.startNode()));
    const { nodes } = this;
    const [primaries, replicas] = [nodes.slice(0, 3), nodes.slice(3)];
    for (const [index, node] of primaries.entries()) {
      const slots = Array.from({ length: THIRDS[index + 1]! - THIRDS[index]! }, (_, n) => THIRDS[index]! + n);
      await node.send('CLUSTER', 'ADDSLOTS', ...slots);
    }
    await Promise.all(nodes.map((node, index) => node.send('CLUSTER', 'SET-CONFIG-EPOCH', index + 1)));
    await Promise.all(nodes.map((node) => this.announce(node)));
    for (const [index, node] of replicas.entries()) {
      const id = await primaries[index % 3]!.send('CLUSTER', 'MYID');
      await waitFor(() => node.send('CLUSTER', 'REPLICATE', id), { what: 'a replica knows its primary' });
      await this.announce(node);
    }
    await Promise.all(replicas.map((node) => node.until('master_link_status', 'up')));
    const agrees = async (node: Node): Promise<boolean> => {
      const view = (await node.send('CLUSTER', 'NODES')).trim().split('\n');
      const isWhole = view.length === count && view.filter((line) => line.includes('slave')).length === count - 3;
      return isWhole && (await node.send('CLUSTER', 'INFO')).includes('cluster_state:ok');
    };
    for (const node of nodes) await waitFor(() => agrees(node), { what: 'the cluster agrees', intervalMs: 200 });
    this.#seeds = primaries;
  }

  /** A MEET carries the sender's role and slots, which is much faster than waiting for gossip. */
  async announce(node: Node): Promise<void> {
    for (const other of this.running) if (other !== node) await node.send('CLUSTER', 'MEET', HOST, other.port);
  }
}
