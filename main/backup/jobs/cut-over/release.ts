// Drops the leftovers of a restore: the replaced collections, and restored ones that are not in place. The plan lists
// each, and the user must type the id of the restore. Never drops a live collection.

import { z } from 'zod';
import { AppError } from '../../../../shared/errors.ts';
import type { PlannedChange } from '../../../../shared/model/run.ts';
import { textsOf } from '../../../../shared/text.ts';
import { dropLeftoverCollection } from '../../restore/run/remove-staged.ts';
import {
  findRestoresOnServer,
  type RestoreOnServer,
  type LeftoverCollection,
} from '../../mongo/in-place/find-restored.ts';
import { preRestoreCollectionName } from '../../mongo/in-place/restore-names.ts';
import { clearRestoredRecord } from '../../mongo/in-place/restored-record.ts';
import { readCollectionsOfDatabases } from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf } from '../../../servers/mongo/collections/names.ts';
import { readCollectionTotals } from '../../../servers/mongo/collections/collection-totals.ts';
import { MAJORITY_WRITE_CONCERN } from '../../../servers/mongo/majority.ts';
import { parseRestoreCollectionName } from '../../../servers/mongo/own-names.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import { type ActStep, type CheckStep, type Step, defineJob } from '../job.ts';
import type { JobContext } from '../../context.ts';
import { writablePrimaryCheck, withPrimaryClient, checkStepOnPrimary } from '../../../steps/mongo-primary.ts';
import { check } from '../../../steps/make-steps.ts';
import { appError } from '../../../kit/app-error.ts';
import { findRestoreById } from './restored.ts';
import type { ReleaseWords } from '../word-keys.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';

const text = textsOf<ReleaseWords>();

export const LEFTOVER_KINDS = ['kept', 'restored', 'all'] as const;
const READ_AT_ONCE = 8;

interface ReleaseData {
  readonly id: string;
  readonly isTyped: boolean;
  readonly collections: readonly LeftoverCollection[];
  readonly databases: readonly string[];
}

export const dropRestoreLeftoversJob = defineJob({
  intends: () => ['removes-documents'],
  touches: ({ collections, databases }: ReleaseData) => ({
    collections: [...collections.map(namespaceOf), ...databases.map((name) => `${name}.*`)],
  }),
  parameters: z.strictObject({
    restored: parameter(z.string().min(1).max(100), { kind: 'mongo-restored' }),
    what: z.enum(LEFTOVER_KINDS).default('kept'),
    typed: z.string().max(100).default(''),
  }),
  async plan(context, { restored, what, typed }) {
    const found = await findRestoreById(context, restored);
    const data: ReleaseData = {
      id: found.id,
      isTyped: typed.trim() === found.id,
      collections: [...(what === 'restored' ? [] : found.kept), ...(what === 'kept' ? [] : found.side)],
      databases: what === 'kept' ? [] : found.sideDatabases,
    };
    if (data.collections.length + data.databases.length === 0) throw nothingToRelease(found, what);
    return {
      title: text(`plan.${what}`, { restored: found.id }),
      changes: await changesOf(context, data),
      warnings: [text(what === 'restored' ? 'warning.restored' : 'warning.kept')],
      wayBack: text('wayBack'),
      data,
    };
  },
  holds: () => ['mongo'],
  about: ({ id, collections }: ReleaseData) => ({ restore: id, collections: collections.map(namespaceOf) }),
  steps: (data: ReleaseData): readonly Step[] => [
    typedCheck(data),
    writablePrimaryCheck(),
    notNeededCheck(data),
    drop(data),
  ],
});

function nothingToRelease({ id, kept }: RestoreOnServer, what: (typeof LEFTOVER_KINDS)[number]): AppError {
  return appError(
    'bad_request',
    'backup.restore-left-nothing-kind',
    { id, kept: kept.length },
    { advice: what === 'kept' ? 'backup.choose-restored.hint' : 'backup.are-kept.hint' },
  );
}

function changesOf(context: JobContext, data: ReleaseData): Promise<readonly PlannedChange[]> {
  const after = text('change.after');
  return withPrimaryClient(async (_context, client) => [
    ...(await mapSideBySide(client, data.collections, READ_AT_ONCE, async (place) => {
      const now = text('change.now', { ...(await readCollectionTotals(client, place)) });
      return { where: namespaceOf(place), now, after };
    })),
    ...(await mapSideBySide(client, data.databases, READ_AT_ONCE, async (where) => {
      const { collections, objects, dataSize } = await client.db(where).command({ dbStats: 1 });
      const figures = { collections: Number(collections), documents: Number(objects), sizeBytes: Number(dataSize) };
      return { where, now: text('change.database', figures), after };
    })),
  ])(context);
}

/** Required on every profile, not only production, because a drop cannot be undone. */
const typedCheck = ({ id, isTyped }: ReleaseData): CheckStep =>
  check('typed', async () => ({ ok: isTyped, text: text(isTyped ? 'typed.ok' : 'typed.not', { restored: id }) }));

/** In the middle of an interrupted cut-over a kept collection may be the only one of its name. */
const notNeededCheck = ({ collections }: ReleaseData): CheckStep =>
  checkStepOnPrimary('needed', async (_context, client) => {
    const needed: string[] = [];
    const all = await readCollectionsOfDatabases(
      client,
      collections.map(({ database }) => database),
    );
    for (const [database, mine] of Map.groupBy(collections, (each) => each.database)) {
      const names = all.get(database)!;
      for (const { name } of mine) {
        const working = parseRestoreCollectionName(name);
        if (working?.kind !== 'before' || names.has(working.collection)) continue;
        // A very long name is kept in a shortened form.
        const isKeptFor = (live: string): boolean =>
          preRestoreCollectionName(working.id, { database, name: live }, working.number) === name;
        if (![...names.keys()].some(isKeptFor)) needed.push(`${database}.${working.collection}`);
      }
    }
    return needed.length === 0
      ? { ok: true, text: text('needed.ok') }
      : { ok: false, text: text('needed.not', { names: needed.join(', ') }) };
  });

const drop = ({ id, collections, databases }: ReleaseData): ActStep => ({
  kind: 'act',
  id: 'drop',
  title: text('act.drop'),
  commands: [
    ...collections.map(({ database, name }) => ({
      where: database,
      command: `db.getCollection(${JSON.stringify(name)}).drop()`,
    })),
    ...databases.map((where) => ({ where, command: 'db.dropDatabase()' })),
  ],
  cancellable: true,
  async observe(context) {
    const left = (await findRestoresOnServer(mongoOf(context).client())).find((each) => each.id === id);
    const uuids = new Map([...(left?.kept ?? []), ...(left?.side ?? [])].map((each) => [namespaceOf(each), each.uuid]));
    const isGone =
      !collections.some((each) => uuids.get(namespaceOf(each)) === each.uuid) &&
      !databases.some((name) => left?.sideDatabases.includes(name));
    return isGone ? 'done' : 'not-done';
  },
  act: withPrimaryClient(async (context, client) => {
    let done = 0;
    await mapSideBySide(client, collections, 1, async (each) => {
      context.signal.throwIfAborted();
      await dropLeftoverCollection(client, each);
      done += 1;
      const detail = text('reading', { file: namespaceOf(each) });
      context.progress({ done, total: collections.length + databases.length, unit: 'collections', detail });
    });
    await mapSideBySide(client, databases, 1, (database) => {
      context.signal.throwIfAborted();
      return client.db(database).dropDatabase(MAJORITY_WRITE_CONCERN);
    });
    if (!(await findRestoresOnServer(client)).some((each) => each.id === id)) await clearRestoredRecord(client, id);
    return text('drop.done', { collections: collections.length, databases: databases.length });
  }),
});
