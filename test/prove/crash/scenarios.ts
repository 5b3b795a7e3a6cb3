// How each runbook is brought to harm: its parameters, the server that is killed, and what the data may be afterwards. A runbook
// without a scenario fails the proof: a new one is covered, or somebody says where else it is.

import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readStoredManifest } from '../../../main/backup/set/open-set.ts';
import { requireEncryptedManifest, manifestWithRewrappedKey } from '../../../main/backup/set/sealed-manifest.ts';
import { createBackupKeys } from '../../../main/backup/keys/backup-keys.ts';
import { computeBackupKeyId, formatKeyRecoveryText } from '../../../main/backup/keys/recovery-text.ts';
import { MANIFEST_FILE } from '../../../main/backup/set/manifest.ts';
import type { ServerHandle } from '../../../main/lab/servers/server-process.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import { isStagingCollection } from '../../../main/backup/mongo/in-place/restore-names.ts';
import { clearStore } from '../../fixtures/backup/store-sets.ts';
import { PROFILE_ID } from '../../fixtures/console.ts';
import { emptySetId, makeEmptySet, makeSetOfKeys } from '../../fixtures/backup/empty-set.ts';
import { writeDumpFolder } from '../../fixtures/backup/mongodump-files.ts';
import { BACKUP_KEY, FORMER_KEY, secondStoreOf } from './console.ts';
import { leaveUnfinished, removeUnfinished, unfinishedIn } from './leave-unfinished.ts';
import { electableReplica } from './electable-replica.ts';
import { endLongOperations, startLongOperation } from './long-operation.ts';
import {
  connectIdle,
  disconnectIdle,
  DOOMED,
  LASTING,
  RENAMED,
  withoutDoomed,
  withRenamed,
  writeDoomed,
  writeFormer,
  writeLasting,
} from './many-keys.ts';
import {
  ARCHIVED,
  asArchived,
  asDeleted,
  BUILT,
  buildIndex,
  dropIndex,
  DROPPED,
  otherPriority,
  removeOld,
  withIndex,
  writeOld,
} from './old-documents.ts';
import { editScenarios } from './data-edits.ts';
import { asRestored, leaveBeside, leavePlaced, removeRestored, RESTORED_ID } from './restored-beside.ts';
import { SPARE_SCENARIOS } from './spare-member.ts';
import { CHANGED, CREATED, createUsers, EDITED, removeUsers, ROTATED, writeNote } from './users.ts';
import { DATABASE, primaryPorts, setProfiler, type Description, type Scenario, type World } from './world.ts';

type Parameters = Readonly<Record<string, string>>;

const mongoPrimary = ({ set }: World): Promise<ServerHandle> => set.primary();

async function redisPrimary({ cluster }: World): Promise<ServerHandle> {
  const [port] = await primaryPorts(cluster);
  return cluster.nodes.find((node) => node.port === port)!;
}

/** What the data were before something was put in their place. */
let original: Description = new Map();

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'redis.failover': {
    parameters: async (world) => ({ replica: await electableReplica(world) }),
    victim: redisPrimary,
  },
  'redis.delete-keys': {
    async parameters({ redis }) {
      await writeDoomed(redis);
      return { pattern: DOOMED };
    },
    victim: redisPrimary,
    makes: (_, before) => withoutDoomed(before),
    tidy: ({ redis }) => writeDoomed(redis), // a restore compares them
  },
  'redis.expire-keys': {
    async parameters({ redis }) {
      await writeLasting(redis);
      return { pattern: LASTING, after: '1 h' };
    },
    victim: redisPrimary,
  },
  'redis.invalidate-keys': {
    async parameters({ redis }) {
      await writeLasting(redis);
      return { pattern: LASTING, within: '1 h' };
    },
    victim: redisPrimary,
  },
  'redis.rename-keys': {
    async parameters({ redis }) {
      await writeFormer(redis);
      return RENAMED;
    },
    victim: redisPrimary,
    makes: (_, before) => withRenamed(before),
    tidy: ({ redis }) => writeFormer(redis),
  },
  'redis.watch-misses': { parameters: async () => ({ for: '1 s' }), victim: redisPrimary },
  'redis.disconnect-client': {
    async parameters({ cluster }) {
      const [port] = await primaryPorts(cluster);
      return { node: `127.0.0.1:${port}`, client: await connectIdle(port!) };
    },
    victim: redisPrimary,
    tidy: async () => disconnectIdle(),
  },
  'mongo.failover': { parameters: async () => ({}), victim: mongoPrimary },
  'mongo.change-member': { parameters: otherPriority, victim: mongoPrimary },
  ...SPARE_SCENARIOS,
  'mongo.archive': {
    async parameters(world) {
      await writeOld(world);
      return ARCHIVED;
    },
    victim: mongoPrimary,
    prepare: writeOld,
    makes: (_, before) => asArchived(before),
    tidy: removeOld,
  },
  'mongo.create-index': {
    async parameters(world) {
      await dropIndex(world);
      return BUILT;
    },
    victim: mongoPrimary,
    prepare: dropIndex,
    makes: (_, before) => withIndex(before, true),
    tidy: dropIndex,
  },
  'mongo.drop-index': {
    async parameters(world) {
      await buildIndex(world);
      return DROPPED;
    },
    victim: mongoPrimary,
    prepare: buildIndex,
    makes: (_, before) => withIndex(before, false),
    tidy: dropIndex,
  },
  'mongo.compact': { parameters: async () => ({ collections: `${DATABASE}.orders` }), victim: mongoPrimary },
  'mongo.validate': { parameters: async () => ({ collections: `${DATABASE}.orders` }), victim: mongoPrimary },
  'maintenance.weekly': { parameters: async () => ({ collections: `${DATABASE}.users` }), victim: mongoPrimary },
  'mongo.measure-writes': { parameters: async () => ({}), victim: mongoPrimary },
  'mongo.try-index': {
    parameters: async () => ({ ...BUILT, query: '{index: ?} sort {state: -1}' }),
    victim: mongoPrimary,
  },
  'mongo.edit-document': {
    async parameters(world) {
      await writeNote(world);
      return EDITED;
    },
    victim: mongoPrimary,
    prepare: writeNote,
  },
  ...editScenarios(redisPrimary, mongoPrimary),
  'mongo.create-users': {
    parameters: async () => CREATED,
    victim: mongoPrimary,
    prepare: removeUsers,
    tidy: removeUsers,
  },
  'mongo.change-user': {
    async parameters(world) {
      await createUsers(world);
      return CHANGED;
    },
    victim: mongoPrimary,
    prepare: createUsers,
    tidy: removeUsers,
  },
  'mongo.rotate-password': {
    async parameters(world) {
      await createUsers(world);
      return ROTATED;
    },
    victim: mongoPrimary,
    prepare: createUsers,
    tidy: removeUsers,
  },
  'mongo.reindex': { parameters: async () => ({ namespace: `${DATABASE}.orders` }), victim: mongoPrimary },
  'mongo.profiler': {
    parameters: async () => ({ database: DATABASE, level: 'slow', slowMs: '250', for: '1 s' }),
    victim: mongoPrimary,
    tidy: (world) => setProfiler(world, { profile: 0, slowms: 100 }),
  },
  'applications.watch': {
    parameters: async () => ({ for: '1 s' }),
    victim: mongoPrimary,
    tidy: (world) => setProfiler(world, { profile: 0, slowms: 100 }),
  },
  'mongo.kill-operation': {
    parameters: async ({ client }) => ({ opid: await startLongOperation(client, DATABASE, 'users') }),
    victim: mongoPrimary,
    tidy: ({ client }) => endLongOperations(client),
  },
  'backup.take': {
    parameters: async () => ({}),
    victim: mongoPrimary,
    prepare: ({ store }) => removeUnfinished(store),
  },
  'backup.resume': {
    parameters: async (world) => ({ set: await unfinishedIn(world) }),
    victim: mongoPrimary,
    prepare: leaveUnfinished,
    tidy: ({ store }) => removeUnfinished(store),
  },
  'backup.oplog-slice': { parameters: async () => ({}), victim: mongoPrimary },
  'backup.verify': { parameters: async ({ setId }) => ({ set: setId }), victim: mongoPrimary },
  'backup.drill': { parameters: async ({ setId }) => ({ set: setId }), victim: mongoPrimary },
  'backup.copy': {
    parameters: async ({ setId }) => ({ set: setId, to: 'second' }),
    victim: mongoPrimary,
    prepare: ({ store }) => clearStore(secondStoreOf(store)),
  },
  'backup.import': {
    parameters: async ({ setId, store }) => ({ folder: join(store, setId), to: 'second' }),
    victim: mongoPrimary,
    prepare: ({ store }) => clearStore(secondStoreOf(store)),
    tidy: ({ store }) => clearStore(secondStoreOf(store)), // what is there is not imported again
  },
  'backup.adopt-dump': {
    parameters: async ({ store }) => ({ path: dumpBeside(store) }),
    victim: mongoPrimary,
    prepare: ({ store }) => writeDumpFolder(dumpBeside(store)),
  },
  'backup.adopt-rdb': {
    parameters: async ({ store }) => ({ path: `${dumpBeside(store)}.rdb` }),
    victim: mongoPrimary,
    // One string, the end, and no checksum.
    prepare: ({ store }) =>
      writeFile(`${dumpBeside(store)}.rdb`, Buffer.from(`REDIS0009\0\x01k\x01v\xff${'\0'.repeat(8)}`, 'latin1')),
  },
  'backup.unpack': {
    parameters: async ({ setId, store }) => ({ set: setId, folder: unpackedBeside(store) }),
    victim: mongoPrimary,
    prepare: ({ store }) => rm(unpackedBeside(store), { recursive: true, force: true }),
    tidy: ({ store }) => rm(unpackedBeside(store), { recursive: true, force: true }), // what is there is not written over
  },
  'backup.retain': {
    parameters: async () => ({}),
    victim: mongoPrimary,
    prepare: async ({ store }) => {
      for (const daysAgo of [40, 50]) await makeEmptySet(store, daysAgo, PROFILE_ID);
    },
  },
  'backup.delete': {
    parameters: async () => ({ set: emptySetId(45), confirmLast: emptySetId(45) }),
    victim: mongoPrimary,
    prepare: ({ store }) => makeEmptySet(store, 45, PROFILE_ID),
    claims: [emptySetId(45)],
  },
  'backup.accept-size': {
    parameters: async () => ({ set: emptySetId(2) }),
    victim: mongoPrimary,
    prepare: async ({ store }) => {
      await rm(join(store, emptySetId(2)), { recursive: true, force: true });
      await makeSetOfKeys(store, 3, PROFILE_ID, 5000);
      await makeSetOfKeys(store, 2, PROFILE_ID, 0);
    },
    tidy: async ({ store }) => {
      for (const daysAgo of [2, 3]) await rm(join(store, emptySetId(daysAgo)), { recursive: true, force: true });
    },
  },
  'backup.rotate-key': {
    parameters: async () => ({}),
    victim: mongoPrimary,
    prepare: giveFormerKey,
  },
  'backup.restore': {
    parameters: async ({ setId }) => ({
      set: setId,
      what: 'all',
      databases: DATABASE,
      mode: 'in-place',
      redisConflict: 'replace',
      keepOld: 'true',
    }),
    victim: mongoPrimary,
    prepare: spoil,
    makes: ({ pristine }) => pristine,
  },
  'backup.cut-over': {
    async parameters({ client }) {
      await leaveBeside(client, DATABASE);
      return { restored: RESTORED_ID };
    },
    victim: mongoPrimary,
    makes: (_, before) => asRestored(before),
    tidy: ({ client }) => removeRestored(client, DATABASE),
  },
  'backup.cut-back': {
    async parameters({ client }) {
      await leavePlaced(client, DATABASE);
      return { restored: RESTORED_ID };
    },
    victim: mongoPrimary,
    prepare: async (world) => {
      original = await world.describe();
      await leavePlaced(world.client, DATABASE);
    },
    makes: () => original,
    tidy: ({ client }) => removeRestored(client, DATABASE),
  },
  'backup.release': {
    async parameters({ client }) {
      await leavePlaced(client, DATABASE);
      return { restored: RESTORED_ID, typed: RESTORED_ID };
    },
    victim: mongoPrimary,
    prepare: ({ client }) => leavePlaced(client, DATABASE),
    tidy: ({ client }) => removeRestored(client, DATABASE),
  },
};

/** These runbooks do other work with other parameters, so they come to harm a second time with those. */
const ALSO: Readonly<Record<string, Scenario>> = {
  'mongo.archive': {
    async parameters(world) {
      await writeOld(world);
      return { ...ARCHIVED, what: 'delete' };
    },
    victim: mongoPrimary,
    prepare: writeOld,
    makes: (_, before) => asDeleted(before),
    tidy: removeOld,
  },
};

/** Empty where nobody has said how. */
export function scenariosOf(runbook: RunbookInfo): readonly Scenario[] {
  return [scenarioOf(runbook), ALSO[runbook.id]].filter((scenario) => scenario != null);
}

/** Files that change no server are run with what their fields' names ask for. */
function scenarioOf({ id, origin, effect, fields }: RunbookInfo): Scenario | null {
  const own = Object.hasOwn(SCENARIOS, id) ? SCENARIOS[id] : undefined;
  if (own) return own;
  const fillIn = ({ healthUrl }: Pick<World, 'healthUrl'>): Parameters =>
    Object.fromEntries(
      fields.flatMap(({ name }): [string, string][] => {
        if (name === 'servers' || name.endsWith('-urls')) return [[name, `${healthUrl}1,${healthUrl}2`]];
        if (name.endsWith('-url')) return [[name, healthUrl]];
        return name === 'version' ? [[name, 'v2']] : [];
      }),
    );
  const filled = fillIn({ healthUrl: '' });
  const isKnown = fields.every(({ name, required, initial }) => !required || initial || Object.hasOwn(filled, name));
  if (origin !== 'shipped' || effect !== 'read' || !isKnown) return null;
  return { parameters: async (world) => fillIn(world), victim: mongoPrimary };
}

function dumpBeside(store: string): string {
  return `${store}-dump`;
}

function unpackedBeside(store: string): string {
  return `${store}-unpacked`;
}

/** The set opens by the key that came before. */
async function giveFormerKey({ store, setId }: World): Promise<void> {
  const keys = createBackupKeys({
    settings: { encryption: 'key', keyId: computeBackupKeyId(FORMER_KEY) },
    recoveryTexts: [FORMER_KEY, BACKUP_KEY].map(formatKeyRecoveryText).join(' '),
  });
  const setFolder = join(store, setId);
  const sealed = requireEncryptedManifest(await readStoredManifest(setFolder));
  await writeFile(
    join(setFolder, MANIFEST_FILE),
    manifestWithRewrappedKey(sealed, await keys.rewrap(setId, sealed.key)),
  );
}

/** Makes the data differ from the set in every way a restore must mend, and removes what the last restore kept. */
async function spoil({ client, redis }: World): Promise<void> {
  const db = client.db(DATABASE);
  for (const { name } of await db.listCollections({}, { nameOnly: true }).toArray())
    if (isStagingCollection(name)) await db.collection(name).drop();
  const mark = createHash('sha256').update(String(Date.now())).digest('hex').slice(0, 8);
  await db.collection('orders').updateOne({ index: 7 }, { $set: { state: `spoilt ${mark}` } });
  await db.collection('users').deleteOne({ index: 8 });
  await redis.set('key:9', `spoilt ${mark}`);
  await redis.del('key:10');
}
