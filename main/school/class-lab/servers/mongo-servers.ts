// The MongoDB members of a shape, new or from a snapshot. The set knows each by the address of its relay.

import { labWords } from '../../../lab/lab-words.ts';
import { SAMPLE_DATABASE } from '../../../lab/sample/sample-shape.ts';
import { seedMongo } from '../../../lab/sample/seed-mongo.ts';
import { createMongoAdminUser, initiateReplicaSet, waitForHealthyMembers } from '../../../lab/servers/mongo-set.ts';
import { startMongod, type MongodHandle } from '../../../lab/servers/mongod.ts';
import { LAB_CONVERGE_TIMEOUT_MS, pollUntil } from '../../../lab/servers/until.ts';
import { NODE_TIMEOUT_MS, LAB_REPLICA_SET_NAME } from '../shapes.ts';
import { allSettledOrThrow, type LabServerPool } from './server-pool.ts';
import { configureMongod, isConfiguredAsMember, mongodConfigPath } from './mongod-file.ts';
import { snapshotPortMapper, type PortsByServerName } from './ports.ts';
import { LAB_ADMIN_USERNAME, shopMongoLogin, type LabCredentials } from './security.ts';

const NOT_YET_INITIALIZED = 94;

export interface StartMongoServersOptions {
  readonly pool: LabServerPool;
  readonly program: string;
  readonly security: LabCredentials | null;
  /** Of the snapshot whose files lie in the folder; null for new servers. */
  readonly saved: { readonly ports: PortsByServerName; readonly standing: Readonly<Record<string, string>> } | null;
  readonly onFilling: () => void;
}

/** By name. A new set is initiated and filled when it resolves. */
export async function startMongoServers(start: StartMongoServersOptions): Promise<ReadonlyMap<string, MongodHandle>> {
  const { pool, program, security, saved } = start;
  const places = pool.places('mongod');
  const admin = security ? { username: LAB_ADMIN_USERNAME, password: security.secrets.mongoPassword } : undefined;
  let login = saved ? admin : undefined;
  const mode = pool.shape.mongo?.mode;
  const common = { program, ...(security?.tls && { tls: security.tls }) };
  const asMember = { replicaSet: LAB_REPLICA_SET_NAME, ...(security && { keyFile: security.keyFile }) };
  const single = mode === 'single' ? places[0] : undefined;
  if (single && !saved) await configureMongod(single, 'alone');
  const ownOf = (name: string) => (name === single?.name ? { args: ['--config', mongodConfigPath(single)] } : asMember);
  const members = await allSettledOrThrow(
    places.map(({ name, folder, directPort: port }) =>
      pool.run(name, (onSpawn) => startMongod({ ...common, ...ownOf(name), name, folder, port, onSpawn }, () => login)),
    ),
  );
  const byName = new Map(members.map((member) => [member.name, member]));
  const isAlone = single !== undefined && !(await isConfiguredAsMember(single));
  if (saved && !isAlone && places.some(({ name, port }) => saved.ports[name] !== port)) {
    const inSet = members.filter(({ name }) => saved.standing[name] !== undefined);
    const first = inSet.find(({ name }) => saved.standing[name] === 'primary') ?? inSet[0];
    if (first) await moveSet(first, snapshotPortMapper(saved.ports, pool.ports));
  }
  if (saved || mode === undefined || mode === 'loose') return byName;
  if (admin && single) {
    await createMongoAdminUser(members[0]!, admin);
    login = admin;
    await createShopUser(members[0]!, admin.password);
    start.onFilling();
    await fill(members[0]!, pool.shape.size.documents, 1);
    return byName;
  }
  await initiateReplicaSet(
    members,
    places.map(({ address }) => address),
    {
      name: LAB_REPLICA_SET_NAME,
      members: members.map((_, index) => ({ arbiterOnly: mode === 'arbiter' && index === members.length - 1 })),
      settings: { electionTimeoutMillis: NODE_TIMEOUT_MS, heartbeatIntervalMillis: 1000 },
      admin,
    },
    () => (login = admin),
  );
  await waitForHealthyMembers(members[0]!, members.length);
  start.onFilling();
  await fill(members[0]!, pool.shape.size.documents, members.length - (mode === 'arbiter' ? 1 : 0));
  return byName;
}

async function createShopUser(server: MongodHandle, mongoPassword: string): Promise<void> {
  const { username: createUser, password: pwd } = shopMongoLogin(mongoPassword);
  const client = await server.connect();
  try {
    await client.db('admin').command({ createUser, pwd, roles: [{ role: 'readWrite', db: SAMPLE_DATABASE }] });
  } finally {
    await client.close();
  }
}

async function fill(primary: MongodHandle, documents: number, copies: number): Promise<void> {
  const client = await primary.connect();
  try {
    await seedMongo(client, { documents, nowMs: Date.now() });
    // A write that changes nothing still waits until all members have what was written before it.
    const writeConcern = { w: copies, wtimeoutMS: LAB_CONVERGE_TIMEOUT_MS };
    await client.db(SAMPLE_DATABASE).collection('carts').deleteOne({ customerId: '' }, { writeConcern });
  } finally {
    await client.close();
  }
}

/** On other ports no member finds itself in the saved set. One is given the new addresses, and tells the others. */
async function moveSet(member: MongodHandle, moved: (port: string) => string): Promise<void> {
  const client = await member.connect();
  try {
    const admin = client.db('admin');
    const saved = await pollUntil(
      () =>
        admin.command({ replSetGetConfig: 1 }).catch((error: unknown) => {
          if ((error as { code?: unknown }).code === NOT_YET_INITIALIZED) return undefined; // it is still reading it
          throw error;
        }),
      { what: labWords('wait.inStep'), timeoutMs: LAB_CONVERGE_TIMEOUT_MS, intervalMs: 100 },
    );
    const config = saved['config'] as { members: { host: string }[] };
    const members = config.members.map((one) => ({ ...one, host: one.host.replace(/\d+$/, moved) }));
    await pollUntil(() => admin.command({ replSetReconfig: { ...config, members }, force: true }), {
      what: labWords('wait.inStep'),
      timeoutMs: LAB_CONVERGE_TIMEOUT_MS,
      intervalMs: 100,
    });
  } finally {
    await client.close();
  }
}
