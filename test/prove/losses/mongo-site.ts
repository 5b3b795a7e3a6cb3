// The replica sets of the table, with clients at work on them.

import { setTimeout as delay } from 'node:timers/promises';
import type { Db, Document } from 'mongodb';
import type { TestServers } from '../../fixtures/servers.ts';
import { findTestServer } from '../../fixtures/test-servers.ts';
import { startMongoWorkload, type MongoWorkload, type MongoWorkloadOptions } from '../../fixtures/workload/mongo.ts';
import { addressOf, drawn, type Needs, type Site } from './row.ts';

export type Member = Awaited<ReturnType<TestServers['mongod']>>;

export interface MongoSite extends Site {
  /** The primary comes first. */
  readonly members: readonly Member[];
  /** The server that can join the set, or the source of a copy. */
  readonly other: Member | undefined;
  readonly workload: MongoWorkload;
  /** The workload's database. Its client follows the primary. */
  readonly db: Db;
  readonly admin: Db;
  /** The new set of a move. */
  readonly next?: Pick<MongoSite, 'members' | 'db'>;
}

interface Options extends MongoWorkloadOptions {
  readonly other?: 'spare' | 'source' | 'new';
  /** One member is enough where no server fails. */
  readonly isAboutData?: true;
}

const VERSIONS = ['mongo-7.0', 'mongo-8.3'] as const;
/** Many are transfers, so that a short exchange of collections meets some. */
const KINDS = ['journal', 'counter', 'journal', 'token', 'journal', 'list', 'queue'] as const;
const ELECTION_TIMEOUTS_MS = [5000, 10_000, 2500];
const args = [
  ...['--networkMessageCompressors', 'disabled'], // so that the relay sees the commands
  ...['--setParameter', 'diagnosticDataCollectionEnabled=false'], // it costs much of an idle server's processor time
  ...['--setParameter', 'shutdownTimeoutMillisForSignaledShutdown=500'],
];

/** A command's name is the first field of its document. `value` is a pattern of the text that this field begins with. */
export const mongoCommand = (name: string, value?: string): RegExp =>
  new RegExp(value ? `\\x02(${name})\\x00[^]{4}${value}` : `[\\x01-\\x12](${name})\\x00`);

export async function tell(member: Member, command: Document): Promise<Document> {
  const client = await member.connect();
  return client
    .db('admin')
    .command(command)
    .finally(() => client.close());
}

export const replicaSet =
  ({ other: kind, isAboutData, ...options }: Options = {}) =>
  async ({ servers, turn, failsServer }: Needs): Promise<MongoSite> => {
    const { version, timeoutMs } = drawn(turn, VERSIONS, ELECTION_TIMEOUTS_MS);
    const { path: program } = await findTestServer(version);
    const shape = isAboutData && !failsServer ? [{}] : [{}, {}, {}];
    async function startSet(name: string) {
      const set = await servers.mongoSet({
        name,
        program,
        args,
        members: shape,
        settings: { electionTimeoutMillis: timeoutMs },
      });
      const [client, primary] = [await set.connect(), await set.primary()];
      servers.lifetime.add(() => client.close());
      const members = [primary, ...set.members.filter((member) => member !== primary)];
      const profile: Site['profile'] = (addressMap) => ({
        mongo: { seeds: members.map((member) => addressMap[addressOf(member)]), addressMap, replicaSet: name },
      });
      return {
        members,
        profile,
        uri: set.uri,
        db: client.db('workload', { writeConcern: { w: 'majority' } }),
        admin: client.db('admin'),
      };
    }
    const [set, next, source, spare] = await Promise.all([
      startSet('test-rs'),
      kind === 'new' ? startSet('new-rs') : undefined,
      kind === 'source' ? servers.mongoSet({ program, name: 'source', members: [{}] }) : undefined,
      kind === 'spare' ? servers.mongod({ program, args, replicaSet: 'test-rs' }) : undefined,
    ]);
    const clients = { everyMs: 40, kinds: KINDS, ...(next && { standby: { uri: next.uri } }), ...options };
    return {
      ...{ ...set, database: 'mongo', variant: `${version}, electionTimeoutMillis ${timeoutMs}`, timeoutMs },
      other: spare ?? source?.members[0],
      servers: [...set.members, ...(spare ? [spare] : []), ...(next?.members ?? [])],
      workload: await startMongoWorkload({ uri: set.uri }, servers.lifetime, clients),
      ...(source && { source: () => ({ mongo: { seeds: source.seeds, replicaSet: source.name } }) }),
      ...(next && { next, source: set.profile, profile: next.profile }),
      async lag(replica, ms) {
        await tell(replica as Member, { fsync: 1, lock: true });
        // A member that the run has restarted meanwhile has no lock any more.
        void Promise.allSettled([delay(ms).then(() => tell(replica as Member, { fsyncUnlock: 1 }))]);
      },
    };
  };
