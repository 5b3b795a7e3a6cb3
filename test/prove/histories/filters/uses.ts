// The places where a user types a filter. Each returns the ids of the documents that Marsad selected there, as the server tells them.

import { MongoBulkWriteError, type Db } from 'mongodb';
import { runRunbook, type TestConsole } from '../../../fixtures/console.ts';

export interface World {
  readonly marsad: TestConsole;
  /** Its collection `source` holds `documents`, and is never changed. */
  readonly db: Db;
  readonly documents: readonly Map<string, unknown>[];
}

export type Use = (world: World, filter: string) => Promise<number[]>;

export async function idsIn(db: Db, collection: string, filter: object = {}): Promise<number[]> {
  const found = db.collection(collection).find(filter, { projection: { _id: 1 }, sort: { _id: 1 } });
  return (await found.toArray()).map(({ _id }) => Number(_id));
}

function pageOf({ marsad: { app, profileId }, db }: World, filter: string, fields: string) {
  const namespace = `${db.databaseName}.source`;
  return app.call('mongo.documents', { profileId, namespace, filter, fields, sort: '{_id: 1}', limit: 1_000 });
}

export const find: Use = async (world, filter) =>
  (await pageOf(world, filter, '{_id: 1}')).documents.map(({ id }) => Number(id));

/** `{ v: … }` of one document, as the screen shows it. */
export async function shownValue(world: World, id: number): Promise<string> {
  const [document] = (await pageOf(world, `{_id: ${id}}`, '{_id: 0, v: 1}')).documents;
  return document!.shellText ?? document!.text!;
}

/** The command in the plan of a deletion, typed again as a filter. */
export const plannedRule: Use = async (world, only) => {
  const { app, profileId } = world.marsad;
  const parameters = { namespace: `${world.db.databaseName}.source`, what: 'delete', only };
  const { steps } = await app.call('runbooks.plan', { profileId, runbookId: 'mongo.archive', parameters });
  const { command } = steps.flatMap(({ commands }) => commands).at(-1)!;
  return find(world, /deleteMany\((.*)\) +\/\//s.exec(command)![1]!);
};

async function emptyScratch({ db }: World): Promise<string> {
  await Promise.all(
    ['scratch', 'scratch_archive'].map((name) =>
      db
        .collection(name)
        .drop()
        .catch(() => false),
    ),
  );
  await db.createCollection('scratch');
  return `${db.databaseName}.scratch`;
}

async function removed(world: World, what: string, only: string): Promise<number[]> {
  const namespace = await emptyScratch(world);
  await world.db.collection('scratch').insertMany(world.documents, { forceServerObjectId: true });
  await runRunbook(world.marsad, 'mongo.archive', { namespace, what, only });
  const left = new Set(await idsIn(world.db, 'scratch'));
  return world.documents.map((_, id) => id).filter((id) => !left.has(id));
}

export const deletion: Use = (world, only) => removed(world, 'delete', only);

/** Throws unless the archive holds the bytes of exactly the documents that were removed. */
export const archive: Use = async (world, only) => {
  const ids = await removed(world, 'archive', only);
  const bytesIn = async (name: string, filter: object) =>
    Buffer.concat(
      (await world.db
        .collection(name)
        .find(filter, { raw: true, sort: { _id: 1 } })
        .toArray()) as never[],
    );
  if (!(await bytesIn('scratch_archive', {})).equals(await bytesIn('source', { _id: { $in: ids } })))
    throw new Error('the archive differs from the documents that were removed');
  return ids;
};

/** The documents that a collection with this validator accepts. */
export const validator: Use = async (world, typed) => {
  const namespace = await emptyScratch(world);
  await runRunbook(world.marsad, 'mongo.set-validator', { namespace, validator: typed, mode: 'refuse' });
  const inserting = world.db
    .collection('scratch')
    .insertMany(world.documents, { ordered: false, forceServerObjectId: true });
  await inserting.catch((error: unknown) => {
    if (!(error instanceof MongoBulkWriteError)) throw error;
  });
  return idsIn(world.db, 'scratch');
};
