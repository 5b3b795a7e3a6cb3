// A replica set of one or two members with logins, read and changed with the plain driver.

import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Document } from 'mongodb';
import { setElectionTimeout } from '../../fixtures/clocks/election-timeout.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Site, Topology } from './cell.ts';
import type { Dump } from './judge.ts';
import { USER } from './marsad.ts';

export type MongoSite = Awaited<ReturnType<typeof openMongoSite>>;

/** The user for runbooks, as docs/connecting.md has it. */
const ROLES = 'clusterMonitor clusterManager hostManager readWriteAnyDatabase dbAdminAnyDatabase backup restore'.split(
  ' ',
);
const OF_THE_SERVER = ['admin', 'config', 'local'];
/** Marsad's own database, and the collections that a run loads or keeps under another name. */
const OF_MARSAD = /^marsad\.|__(restore|before)_/;

/** A document as a dump has it. The fields are sorted, because two writers may add theirs in either order. */
export function textOf(document: Document): string {
  const brief = (value: unknown) => (typeof value === 'string' && value.length > 100 ? hash('md5', value) : value);
  return JSON.stringify(
    Object.fromEntries(
      Object.keys(document)
        .sort()
        .map((name) => [name, brief(document[name])]),
    ),
  );
}

export async function openMongoSite(servers: TestServers, topology: Topology) {
  const keyFile = join(await servers.newFolder(), 'keyfile');
  await writeFile(keyFile, 'akeyoftheproof', { mode: 0o600 });
  const set = await servers.mongoSet({
    members: topology === 'set' ? [{}, {}] : [{}],
    keyFile,
    admin: { username: 'admin', password: USER.password },
    // Without compression, the link sees the documents.
    args: ['--networkMessageCompressors', 'disabled'],
  });
  await setElectionTimeout(set, 60_000); // a busy machine brings no election
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  const db = (name: string) => client.db(name, { writeConcern: { w: 'majority' } });
  const admin = client.db('admin');
  await admin.command({ createUser: USER.name, pwd: USER.password, roles: ROLES });
  await admin.command({ createRole: 'lacking', privileges: [], roles: [] });
  const { users } = await admin.command({ usersInfo: USER.name, showPrivileges: true });
  const privileges: { resource: Document; actions: string[] }[] = users[0].inheritedPrivileges;
  let isDenied = false;

  const databases = async () =>
    (await admin.admin().listDatabases({ nameOnly: true })).databases
      .map(({ name }) => name)
      .filter((name) => !OF_THE_SERVER.includes(name));
  const settle = () =>
    waitFor(
      async () => {
        const { members } = await admin.command({ replSetGetStatus: 1 });
        const isWhole = /^1(,2)*$/.test(
          members
            .map(({ state }: Document) => state)
            .sort()
            .join(),
        );
        return isWhole && admin.command({ appendOplogNote: 1, data: {}, writeConcern: { w: 'majority' } });
      },
      { what: 'a whole replica set', intervalMs: 200 },
    );
  async function calm(): Promise<void> {
    await settle();
    if (isDenied) await admin.command({ updateUser: USER.name, roles: ROLES });
    isDenied = false;
  }

  const site = {
    ports: set.members.map(({ port }) => port),
    profile: (addressMap: Readonly<Record<string, string>>) => ({
      mongo: {
        seeds: set.seeds.map((seed) => addressMap[seed]),
        addressMap,
        replicaSet: set.name,
        username: USER.name,
      },
    }),
    calm,
    async empty(): Promise<void> {
      await calm();
      for (const name of await databases()) await db(name).dropDatabase();
    },
    /** An entry is `database.collection id`, or `database.collection #index name`. */
    async dump(): Promise<Dump> {
      const entries = new Map<string, string>();
      for (const database of await databases())
        for (const collection of await db(database).collections()) {
          const { namespace } = collection;
          if (OF_MARSAD.test(namespace)) continue;
          for (const document of await collection.find().toArray())
            entries.set(`${namespace} ${document._id}`, textOf(document));
          for (const { name, key, unique } of await collection.indexes())
            if (name !== '_id_') entries.set(`${namespace} #index ${name}`, textOf({ namespace, key, unique }));
        }
      return entries;
    },
  } satisfies Site;

  return {
    ...site,
    admin,
    collection: (name: string) => db('shop').collection<Document & { _id: number }>(name),
    async failOver(): Promise<void> {
      const old = await set.primary();
      const next = await set.members.find((member) => member !== old)!.connect();
      const stepUp = () => next.db('admin').command({ replSetStepUp: 1 });
      await waitFor(stepUp, { what: 'the election' }).finally(() => next.close());
      await settle();
    },
    async restart(): Promise<void> {
      await set.members[0]!.restart();
      await settle();
    },
    /** The user keeps the action only on the servers' databases, on Marsad's own, and on these collections of the shop. */
    async deny(action: string, except: readonly string[] = []): Promise<void> {
      const others = privileges.map(({ resource, actions }) => ({
        resource,
        actions: actions.filter((each) => each !== action),
      }));
      const resources = [
        ...[...OF_THE_SERVER, 'marsad'].map((name) => ({ db: name, collection: '' })),
        ...except.map((collection) => ({ db: 'shop', collection })),
      ];
      const kept = [...others, ...resources.map((resource) => ({ resource, actions: [action] }))];
      await admin.command({ updateRole: 'lacking', privileges: kept.filter(({ actions }) => actions.length > 0) });
      await admin.command({ updateUser: USER.name, roles: ['lacking'] });
      isDenied = true;
    },
  };
}
