// The MongoDB servers of a site: started, broken and read by the driver's plain commands.

import { createHash, randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BSON, type CollectionInfo, type Document, type MongoClient } from 'mongodb';
import type { MongodHandle } from '../../../../main/lab/servers/mongod.ts';
import type { TestServers } from '../../../fixtures/servers.ts';
import { STEADY_SET } from '../../../fixtures/clocks/election-timeout.ts';
import { mongodAmong } from '../../../fixtures/faults.ts';
import { findTestServer } from '../../../fixtures/test-servers.ts';
import { waitFor } from '../../../fixtures/wait-for.ts';
import type { MongoServers, Step } from '../deployment.ts';
import { workOn } from './person.ts';
import { startRouter } from './router.ts';
import { mongoDifferences } from './truth.ts';
import { authorities, fillIn, Processes, type Known, type SiteServers } from '../servers-of-site.ts';

const ADMIN = { username: 'keeper', password: 'keeper-of-the-proof' };
const CONSOLE = { username: 'console', password: 'of the console' };
const ALL_SERVERS = new Set(['admin', 'config', 'local', 'marsad']);
const WORKING = ['PRIMARY', 'SECONDARY', 'ARBITER'];

export async function startMongoServers(servers: TestServers, wanted: MongoServers): Promise<SiteServers> {
  const { members = [{}, {}, {}], withLogin = false, arguments: args = [] } = wanted;
  const keyFile = join(servers.folder, 'members.key');
  if (withLogin) await writeFile(keyFile, randomBytes(48).toString('base64'), { mode: 0o600 });
  const signed = wanted.withTls
    ? await authorities(servers.folder, wanted.certificateDays, wanted.certificateLifeDays)
    : undefined;
  const names = members === 'alone' ? [] : members.flatMap(({ announcedHost }) => announcedHost ?? []);
  const program = wanted.version && (await findTestServer(wanted.version)).path;
  const options = {
    args: wanted.withRouter ? [...args, '--shardsvr'] : args,
    ...(program && { program }),
    ...(signed && { tls: signed.own }),
    ...(names.length > 0 && { program: await mongodAmong(names, servers.folder) }),
  };
  const set =
    members === 'alone'
      ? null
      : await servers.mongoSet({
          name: 'shop-rs',
          members,
          ...options,
          ...(wanted.isSteady && STEADY_SET),
          ...(withLogin && { keyFile, admin: ADMIN }),
        });
  const handles: readonly MongodHandle[] = set?.members ?? [await servers.mongod(options)];
  const reachable = wanted.withRouter ? [...handles, await startRouter(servers, set!, program!)] : handles;
  const processes = new Processes(handles);
  const isArbiter = (index: number): boolean => members !== 'alone' && members[index]?.arbiterOnly === true;
  const answering = (): MongodHandle[] => handles.filter((_, index) => processes.answers(index) && !isArbiter(index));

  async function ask<T>(member: MongodHandle, question: (client: MongoClient) => Promise<T>): Promise<T> {
    const client = await member.connect();
    try {
      return await question(client);
    } finally {
      await client.close();
    }
  }

  const command = (member: MongodHandle, database: string, document: Document): Promise<Document> =>
    ask(member, (client) => client.db(database).command(document));
  const primary = async (): Promise<MongodHandle> => (set === null ? handles[0]! : set.primary());

  async function carryOut(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      if (typeof step === 'string') {
        if (!(await processes.carryOut(step))) throw new Error(`no step for MongoDB: ${step}`);
      } else if (step.length === 2) await command(await primary(), ...step);
      else await command(reachable[step[0] - 1]!, step[1], step[2]);
    }
  }

  /** Where data are read: the primary, or who is left. */
  async function reader(): Promise<MongodHandle> {
    const some = answering();
    const hellos = await Promise.all(some.map((member) => command(member, 'admin', { hello: 1 })));
    return some[hellos.findIndex(({ isWritablePrimary }) => isWritablePrimary === true)] ?? some[0]!;
  }

  const known: Known = (what, number) =>
    what === 'authority' ? signed!.known(what, number) : String(handles[number - 1]!.port);
  await carryOut(fillIn(wanted.steps ?? [], known));
  return {
    known,
    carryOut,
    byHand: (person, step) => workOn(handles, person, step, servers.lifetime),
    async recover() {
      await processes.reviveAll();
      if (set === null) return;
      await waitFor(
        async () => {
          const status = await command(await set.primary(), 'admin', { replSetGetStatus: 1 });
          return (status['members'] as Document[]).every(({ stateStr }) => WORKING.includes(stateStr));
        },
        { what: 'the MongoDB members are in step again', intervalMs: 200 },
      );
    },
    async connectionOf({ user, seeds, connection }) {
      if (user && 'roles' in user) {
        const admin = await primary();
        const roles = user.roles.map((role) => {
          const [name, db = 'admin'] = role.split('@');
          return { role: name, db };
        });
        await command(admin, 'admin', { dropUser: CONSOLE.username }).catch(() => undefined); // the first time there is none
        await command(admin, 'admin', { createUser: CONSOLE.username, pwd: CONSOLE.password, roles });
      }
      const login = user ? CONSOLE : ADMIN;
      const named = seeds?.map((number) => reachable[number - 1]!) ?? handles;
      return {
        mongo: {
          seeds: named.map(({ port }) => `127.0.0.1:${port}`),
          ...(set && { replicaSet: set.name }),
          ...(signed && { tls: { caFile: signed.own.caFile } }),
          ...(withLogin && { username: login.username }),
          ...connection,
        },
        secrets: withLogin ? { mongoPassword: login.password } : {},
      };
    },
    async differences(board, isPartial) {
      const said = await Promise.all(
        handles.map(async (member, index) => ({
          port: member.port,
          hello: processes.answers(index)
            ? await ask(member, (client) => client.db('admin').command({ hello: 1 })).catch(() => ({}))
            : null,
        })),
      );
      const some = await reader();
      const config = set && ((await command(some, 'admin', { replSetGetConfig: 1 }))['config'] as Document);
      const status = set && (await command(some, 'admin', { replSetGetStatus: 1 }));
      return mongoDifferences(said, { config, status }, board, isPartial);
    },
    content: async () => ask(await reader(), contentOf),
    async loseData() {
      await ask(await primary(), async (client) => {
        for (const name of await databasesOf(client)) await client.db(name).dropDatabase();
      });
    },
  };
}

async function databasesOf(client: MongoClient): Promise<string[]> {
  const { databases } = await client.db('admin').admin().listDatabases({ nameOnly: true });
  return databases.map(({ name }) => name).filter((name) => !ALL_SERVERS.has(name));
}

/** A line for each collection and view: its definition, its indexes, and a hash of the bytes of all its documents. */
async function contentOf(client: MongoClient): Promise<string> {
  const lines: string[] = [];
  for (const name of await databasesOf(client)) {
    const database = client.db(name);
    for (const { name: collection, type, options } of (await database
      .listCollections()
      .toArray()) as CollectionInfo[]) {
      if (collection.startsWith('system.')) continue;
      const indexes = type === 'collection' ? await database.collection(collection).listIndexes().toArray() : [];
      const hashes: string[] = [];
      for await (const document of database.collection(collection).find({}, { raw: true }))
        hashes.push(
          createHash('sha256')
            .update(document as unknown as Buffer)
            .digest('hex'),
        );
      const all = createHash('sha256').update(hashes.sort().join()).digest('hex');
      const definition = BSON.EJSON.stringify(
        { options, indexes: indexes.sort((a, b) => (a['name'] < b['name'] ? -1 : 1)) },
        { relaxed: false },
      );
      lines.push(`${name}.${collection} ${type} ${hashes.length} ${all} ${definition}`);
    }
  }
  return lines.sort().join('\n');
}
