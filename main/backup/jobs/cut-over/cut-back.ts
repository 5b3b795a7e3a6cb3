// Rolls back a cut-over or an in-place restore in one step: the old collections get their names back, and the restored
// ones return to their temporary names. Nothing is dropped.

import { z } from 'zod';
import type { PlannedChange } from '../../../../shared/model/run.ts';
import { textsOf, someOf } from '../../../../shared/text.ts';
import { lossWarning } from '../../../steps/make-steps.ts';
import type { CutBackPlanData } from '../../mongo/in-place/cut-over-plan.ts';
import { findRestoresOnServer, cutoverEntriesToUndo } from '../../mongo/in-place/find-restored.ts';
import {
  isCutoverUndone,
  undoCollectionCutover,
  swapInRestoredCollections,
  type CutOverOptions,
} from '../../mongo/in-place/put-in-place.ts';
import {
  restoreNamespacePatterns,
  preRestoreCollectionName,
  stagingCollectionName,
} from '../../mongo/in-place/restore-names.ts';
import { awaitMajority } from '../../mongo/in-place/restored-record.ts';
import { namespaceOf } from '../../../servers/mongo/collections/names.ts';
import { readCollectionTotals } from '../../../servers/mongo/collections/collection-totals.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import { type ActStep, type CheckStep, type Step, defineJob } from '../job.ts';
import type { JobContext } from '../../context.ts';
import {
  writablePrimaryCheck,
  privilegesForRename,
  withPrimaryClient,
  checkStepOnPrimary,
  mongoPrivilegesCheck,
} from '../../../steps/mongo-primary.ts';
import { appError } from '../../../kit/app-error.ts';
import { recordCutOverTimings, renameCollectionCommand, findRestoreById } from './restored.ts';
import type { CutBackWords, CutOverWords } from '../word-keys.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { keepingTransactionsWhole, wholeTransactionsChecks } from '../../../steps/whole-transactions.ts';

const text = textsOf<CutBackWords & CutOverWords>();

const READ_AT_ONCE = 8;

export const cutBackJob = defineJob({
  intends: () => ['changes-collections', 'removes-documents'],
  parameters: z.strictObject({ restored: parameter(z.string().min(1).max(100), { kind: 'mongo-restored' }) }),
  async plan(context, { restored }) {
    const found = await findRestoreById(context, restored);
    const placements = cutoverEntriesToUndo(found);
    if (placements.length === 0) throw appError('bad_request', 'backup.nothing-restore-can-go-back', { id: found.id });
    const data: CutBackPlanData = { id: found.id, placements };
    return {
      title: text('plan.title', { collections: placements.length }),
      changes: await changesOf(context, data),
      warnings: [lossWarning(text('warning.lost')), text('warning.gap')],
      wayBack: text('wayBack', { restored: found.id }),
      data,
    };
  },
  holds: () => ['mongo'],
  touches: ({ placements }: CutBackPlanData) => ({
    collections: restoreNamespacePatterns(
      placements.map(({ database }) => database),
      true,
    ),
  }),
  about: ({ id, placements }: CutBackPlanData) => ({ restore: id, collections: placements.map(namespaceOf) }),
  conclude: ({ placements }: CutBackPlanData) => ({
    sentence: text('result', { names: someOf(placements.map(namespaceOf), 3) }),
    replaced: { collections: placements.map(namespaceOf), sinceMs: null },
    unrestored: { mongo: placements.map(namespaceOf), redis: [] },
  }),
  steps: (data: CutBackPlanData): readonly Step[] => [
    writablePrimaryCheck(),
    stillPlacedCheck(data),
    mongoPrivilegesCheck(privilegesForRename(data.placements.map(({ database }) => database))),
    ...wholeTransactionsChecks(data.placements.map(namespaceOf)),
    putBack(data),
  ],
});

function changesOf(context: JobContext, { id, placements }: CutBackPlanData): Promise<readonly PlannedChange[]> {
  return withPrimaryClient((_context, client) =>
    mapSideBySide(client, placements, READ_AT_ONCE, async (each) => {
      const { database, name, was, restored } = each;
      const old =
        was?.type === 'collection' ? { database, name: preRestoreCollectionName(id, { database, name }) } : null;
      const now = restored.type === 'collection' ? await readCollectionTotals(client, each) : null;
      return {
        where: namespaceOf(each),
        now: text(`now.${restored.type}`),
        after: old
          ? text('after.old', { ...(await readCollectionTotals(client, old)) })
          : text(was === null ? 'after.nothing' : 'after.view'),
        ...(now && { seen: text('seen', { ...now }) }),
      };
    }),
  )(context);
}

/** The live collections are still the restored ones, and the replaced collections still exist. */
const stillPlacedCheck = ({ id, placements }: CutBackPlanData): CheckStep =>
  checkStepOnPrimary('still', async (_context, client) => {
    const found = (await findRestoresOnServer(client)).find((each) => each.id === id);
    const now = new Set((found === undefined ? [] : cutoverEntriesToUndo(found)).map(namespaceOf));
    const missing = placements.map(namespaceOf).filter((name) => !now.has(name));
    return missing.length === 0
      ? { ok: true, text: text('still.ok', { count: placements.length }) }
      : { ok: false, text: text('still.not', { names: missing.join(', ') }) };
  });

const putBack = ({ id, placements }: CutBackPlanData): ActStep => {
  const collections = placements.filter(({ restored }) => restored.type === 'collection');
  const rename = (database: string, name: string, to: string) =>
    renameCollectionCommand({ database, name }, { database, name: to });
  const options = (context: JobContext): CutOverOptions => {
    const client = mongoOf(context).client();
    return { client, id, placements, settle: () => awaitMajority(client, id) };
  };
  return {
    kind: 'act',
    id: 'put-back',
    title: text('act.putBack'),
    commands: collections.flatMap(({ database, name, was }) => [
      rename(database, name, stagingCollectionName(id, { database, name })),
      ...(was?.type === 'collection' ? [rename(database, preRestoreCollectionName(id, { database, name }), name)] : []),
    ]),
    cancellable: false,
    cleanUpTitle: text('cleanUp.putBack'),
    async observe(context) {
      if (context.recorded('put-back') !== true) return 'not-done';
      return (await isCutoverUndone(mongoOf(context).client(), placements)) ? 'done' : 'not-done';
    },
    cleanUpReverts: true,
    /** All or nothing: if the cut-back cannot finish, the restored collections stay in place. */
    cleanUp: withPrimaryClient(async (context) => {
      if (context.recorded('put-back') !== true) await swapInRestoredCollections(options(context));
    }),
    act: withPrimaryClient(async (context) => {
      const wasBegun = context.recorded('began') === true;
      await context.record('began', true);
      const exchanged = await keepingTransactionsWhole(context, placements.map(namespaceOf), () =>
        undoCollectionCutover(options(context)),
      );
      recordCutOverTimings(context, exchanged);
      await context.record('put-back', true);
      const { longestGapMs: gapMs, tookMs, latecomers } = exchanged;
      const key = wasBegun ? 'putBack.resumed' : latecomers > 0 ? 'putBack.late' : 'putBack.done';
      return text(key, { collections: placements.length, gapMs, tookMs, latecomers });
    }),
  };
};
