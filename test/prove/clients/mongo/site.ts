// The MongoDB servers of one case, started anew for it, and set up and read with the plain driver.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MongoClient, type Document } from 'mongodb';
import type { MongoSetHandle } from '../../../../main/lab/servers/mongo-set.ts';
import type { MongodHandle } from '../../../../main/lab/servers/mongod.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { Secrets } from '../../../../shared/model/profile.ts';
import { serversIn, type TestServers } from '../../../fixtures/servers.ts';
import { findTestServer, type MongoVersion } from '../../../fixtures/test-servers.ts';
import { PATIENCE_MS, waitFor } from '../../../fixtures/wait-for.ts';
import { startRouter } from '../../deployments/mongo/router.ts';
import type { Site } from '../case.ts';
import { reservePorts } from '../ports.ts';
import { APP, close, DATABASE, FIRST_LOG_ID, MongoApplication } from './application.ts';

export interface Shape {
  /** P, PSS and PSA are replica sets by their members. With `shard`, Marsad is connected to one of two shards. */
  readonly topology: 'P' | 'PSS' | 'PSA' | 'shard';
  /** `mongo-7.0` is the default server of the tests. */
  readonly version: MongoVersion;
  readonly hasLogin: boolean;
}

export interface SetConfig {
  version: number;
  members: Document[];
  settings: Document;
}

export const SET_NAME = 'shop-rs';
const KEEPER = { username: 'keeper', password: 'of-the-proof' };
const CONSOLE = { username: 'console', password: 'of-the-console' };
const MEMBERS = { P: [{}], shard: [{}], PSS: [{}, {}, {}], PSA: [{}, {}, { arbiterOnly: true }] };
const KEEPER_TIMEOUTS = { socketTimeoutMS: 60_000, serverSelectionTimeoutMS: 8000, retryReads: false };
const QUIET = ['--setParameter', 'diagnosticDataCollectionEnabled=false'];

export const addressOf = ({ port }: MongodHandle): string => `127.0.0.1:${port}`;

export class MongoSite implements Site {
  readonly area = 'mongo';
  readonly shape: Shape;
  readonly secrets: Secrets;
  readonly lifetime: Lifetime;
  application!: MongoApplication;
  /** Follows the primary, or goes through the router. */
  keeper!: MongoClient;
  isRisky = false;
  /** The members of the set, dead ones included. */
  members: MongodHandle[] = [];
  /** The members were changed, or the default write concern needs particular ones. */
  hasSpecialMembers = false;
  /** What was run or set up before, for runs that cannot be repeated. */
  readonly past = new Set<string>();
  #set!: MongoSetHandle;
  #servers!: TestServers;
  #nextPort!: () => Promise<number>;
  #options: { program?: string; keyFile?: string } = {};

  private constructor(lifetime: Lifetime, shape: Shape) {
    this.lifetime = lifetime;
    this.shape = shape;
    this.secrets = shape.hasLogin ? { mongoPassword: CONSOLE.password } : {};
  }

  static async start(lifetime: Lifetime, shape: Shape): Promise<MongoSite> {
    const site = new MongoSite(lifetime, shape);
    site.#nextPort = reservePorts(lifetime);
    site.#servers = await serversIn(lifetime);
    await site.#formSet();
    const uri = shape.topology === 'shard' ? await site.#formCluster() : site.#set.uri;
    site.keeper = new MongoClient(uri, { ...KEEPER_TIMEOUTS, ...(shape.hasLogin && { auth: KEEPER }) });
    lifetime.add(() => close(site.keeper));
    if (shape.topology === 'shard') await site.#shardLogs();
    else await site.setElectionTimeout(20_000); // a busy machine must not cause elections
    if (shape.hasLogin) {
      await site.admin({ createUser: CONSOLE.username, pwd: CONSOLE.password, roles: ['root'] });
      await site.inDatabase({ createUser: APP.username, pwd: APP.password, roles: ['readWrite'] });
    }
    site.application = new MongoApplication(lifetime, uri, shape.hasLogin, site.keeper);
    await site.application.load();
    await waitFor(() => site.application.hasRepeatCustomer(), { what: 'the first orders' });
    return site;
  }

  get address(): string {
    const user = this.shape.hasLogin ? `${CONSOLE.username}@` : '';
    return `mongodb://${user}${this.#set.seeds.join(',')}/?replicaSet=${SET_NAME}`;
  }

  admin(command: Document): Promise<Document> {
    return this.keeper.db('admin').command(command);
  }

  inDatabase(command: Document): Promise<Document> {
    return this.keeper.db(DATABASE).command(command);
  }

  /** Sends a command to one member. Those that were added later have no login of the fixture, so it is given here. */
  async at(member: MongodHandle, command: Document): Promise<Document> {
    const login = this.shape.hasLogin && !('hello' in command) && { auth: KEEPER };
    const client = new MongoClient(`mongodb://${addressOf(member)}/`, {
      directConnection: true,
      ...KEEPER_TIMEOUTS,
      serverSelectionTimeoutMS: PATIENCE_MS,
      ...login,
    });
    return client
      .db('admin')
      .command(command)
      .finally(() => close(client));
  }

  /** The running members that have this role now. */
  async withRole(role: 'isWritablePrimary' | 'secondary'): Promise<MongodHandle[]> {
    const running = this.members.filter((member) => member.running);
    const hellos = await Promise.all(running.map((member) => this.at(member, { hello: 1 })));
    return running.filter((_, index) => hellos[index]![role] === true);
  }

  async reconfigure(change: (config: SetConfig) => void): Promise<void> {
    const attempt = async (): Promise<Document> => {
      const config = (await this.admin({ replSetGetConfig: 1 }))['config'] as SetConfig;
      change(config);
      return this.admin({ replSetReconfig: { ...config, version: config.version + 1 } });
    };
    await waitFor(attempt, { what: 'the set takes a new configuration', intervalMs: 300 });
  }

  async setElectionTimeout(ms: number): Promise<void> {
    await this.reconfigure(({ settings }) => void (settings['electionTimeoutMillis'] = ms));
  }

  async setDefaultWriteConcern(defaultWriteConcern: Document): Promise<void> {
    await this.admin({ setDefaultRWConcern: 1, defaultWriteConcern, writeConcern: { w: 1 } });
  }

  /** An empty server that can join the set. */
  async startSpare(): Promise<MongodHandle> {
    return this.#servers.mongod({ ...this.#options, port: await this.#nextPort(), replicaSet: SET_NAME, args: QUIET });
  }

  async #formSet(): Promise<void> {
    const { topology, version, hasLogin } = this.shape;
    if (version !== 'mongo-7.0') this.#options.program = (await findTestServer(version)).path;
    if (hasLogin) {
      this.#options.keyFile = join(this.#servers.folder, 'key');
      await writeFile(this.#options.keyFile, 'keyOfTheMembers', { mode: 0o600 });
    }
    const ports = await Promise.all(MEMBERS[topology].map(() => this.#nextPort()));
    this.#set = await this.#servers.mongoSet({
      ...this.#options,
      name: SET_NAME,
      members: MEMBERS[topology],
      ports,
      settings: { electionTimeoutMillis: 2000, heartbeatIntervalMillis: 500 },
      args: topology === 'shard' ? [...QUIET, '--shardsvr'] : QUIET,
      ...(hasLogin && { admin: KEEPER }),
    });
    this.members = [...this.#set.members];
  }

  /** Resolves with the address of the router. */
  async #formCluster(): Promise<string> {
    const args = [...QUIET, '--shardsvr'];
    const other = await this.#servers.mongoSet({ ...this.#options, name: 'other-rs', members: [{}], args });
    const router = await startRouter(this.#servers, other, this.#options.program!);
    await this.at(router, { addShard: `${SET_NAME}/${this.#set.seeds[0]}` });
    return `mongodb://${addressOf(router)}/`;
  }

  /** The older half of the logs lies on Marsad's shard, and all else on the other. */
  async #shardLogs(): Promise<void> {
    const [namespace, middle] = [`${DATABASE}.logs`, { _id: FIRST_LOG_ID + 100n }];
    await this.admin({ enableSharding: DATABASE, primaryShard: 'other-rs' });
    await this.admin({ shardCollection: namespace, key: { _id: 1 } });
    await this.admin({ split: namespace, middle });
    await this.admin({ moveChunk: namespace, find: middle, to: SET_NAME });
    this.isRisky = true;
  }
}
