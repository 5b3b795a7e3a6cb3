// Takes back a finished run, the last change first. Keys and documents come from its undo log. Any other change is taken back by the runbook
// that makes the opposite change, with all its checks.

import { z } from 'zod';
import { AppError } from '../../../../shared/errors.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { UNDO_RUNBOOK } from '../../../../shared/model/runs/shown-run.ts';
import type { InverseRun, UndoPart } from '../../../../shared/model/runs/undo.ts';
import { judgeRun } from '../../../../shared/model/runs/verdict.ts';
import { textsOf, type Language, type Text } from '../../../../shared/text.ts';
import { runbookCommand } from '../../../../shared/writers/marsad-command.ts';
import { errorWording } from '../../../kit/app-error.ts';
import { check, journalledAct, runbookOffer } from '../../../steps/make-steps.ts';
import type { PlanDraft, Reading } from '../../../steps/step.ts';
import { backupCutBackRunbook } from '../../backup/cut-back/cut-back.ts';
import { backupCutOverRunbook } from '../../backup/cut-over/cut-over.ts';
import { backupRevertRunbook } from '../../backup/revert/revert.ts';
import { parseRunbookParameters } from '../../engine/planning.ts';
import type { Runbook, RunbookContext, Step } from '../../engine/runbook.ts';
import { combineCalls, textPrefixOf, textsOfCalled } from '../../engine/plan/combine-calls.ts';
import { createTextKeyPrefixer, inlineSteps } from '../../engine/plan/inline-steps.ts';
import { mongoCreateIndexRunbook } from '../../mongo/create-index/create-index.ts';
import { mongoDropCollectionRunbook } from '../../mongo/drop-collection/drop-collection.ts';
import { mongoDropIndexRunbook } from '../../mongo/drop-index/drop-index.ts';
import { mongoRenameCollectionRunbook } from '../../mongo/rename-collection/rename-collection.ts';
import { mongoSetValidatorRunbook } from '../../mongo/set-validator/set-validator.ts';
import { mongoUndropDatabaseRunbook } from '../../mongo/undrop-database/undrop-database.ts';
import { defineRunbook, wordsIn } from '../../parts.ts';
import { redisAclUserRunbook } from '../../redis/acl-user/acl-user.ts';
import { redisConfigureRunbook } from '../../redis/configure/configure.ts';
import { redisConsumerGroupRunbook } from '../../redis/consumer-group/consumer-group.ts';
import { redisConsumerRunbook } from '../../redis/consumer/consumer.ts';
import { redisEditKeyRunbook } from '../../redis/edit-key/edit-key.ts';
import { redisPendingEntriesRunbook } from '../../redis/pending-entries/pending-entries.ts';
import { redisSentinelSetRunbook } from '../../redis/sentinel-set/sentinel-set.ts';
import { withState } from '../undoable.ts';
import type en from './en.json';
import { loggedValuesRunbook } from './logged-values.ts';
import type { ConclusionDetails } from '../../../../shared/model/runs/conclusion.ts';
import { requireEndedRun, requireUndoParts, titleOfRun } from './undone-run.ts';

const text = textsOf<typeof en>();

const CALLED: readonly Runbook[] = [
  loggedValuesRunbook,
  backupCutBackRunbook,
  backupCutOverRunbook,
  backupRevertRunbook,
  mongoCreateIndexRunbook,
  mongoDropCollectionRunbook,
  mongoDropIndexRunbook,
  mongoRenameCollectionRunbook,
  mongoSetValidatorRunbook,
  mongoUndropDatabaseRunbook,
  redisAclUserRunbook,
  redisConfigureRunbook,
  redisConsumerGroupRunbook,
  redisConsumerRunbook,
  redisEditKeyRunbook,
  redisPendingEntriesRunbook,
  redisSentinelSetRunbook,
];

interface PlannedCall extends Pick<InverseRun, 'runbookId' | 'parameters'> {
  readonly data: unknown;
  /** It exchanges collections that clients have written to since. */
  readonly setsWritesAside?: boolean;
}

/** `restored` and `unrestored` are those of the undone run, exchanged. */
interface UndoData extends Pick<ConclusionDetails, 'restored' | 'unrestored'> {
  readonly runId: string;
  readonly calls: readonly PlannedCall[];
  /** Why each of the other parts stays as it is. */
  readonly left: readonly Text[];
}

const calledRunbook = (runbookId: string): Runbook => CALLED.find(({ id }) => id === runbookId)!;
const wordsOfCall = ({ id, texts }: Runbook) => ({ textPrefix: textPrefixOf(id), catalogue: texts.en });
const ownWords = wordsIn(import.meta.dirname);
const textsIn = (language: Language) => ({ ...textsOfCalled(CALLED, language), ...ownWords[language] });

export const undoRunbook = defineRunbook({
  id: UNDO_RUNBOOK,
  area: 'operations',
  effect: 'destroy',
  // The calls save and name their own inverses.
  undo: {},
  ...combineCalls(({ calls }: UndoData) => calls.map(({ runbookId, data }) => [calledRunbook(runbookId), data])),
  texts: { en: textsIn('en'), ar: textsIn('ar') },
  parameters: z.strictObject({
    run: z.string().trim().min(1).max(100),
    conflict: parameter(z.enum(['keep', 'old']).default('keep'), { rare: true }),
  }),
  async plan(context, { run: runId, conflict }) {
    const planned = [];
    for (const part of (await requireUndoParts(context, runId)).toReversed())
      planned.push(await planPart(context, part, { runId, oldWins: conflict === 'old' }));
    const left = planned.flatMap((each) => ('left' in each ? each.left : []));
    const calls = planned.flatMap((each) => ('left' in each ? [] : each));
    const drafts = calls.map(({ runbookId, draft }) => ({
      ...draft,
      words: createTextKeyPrefixer(wordsOfCall(calledRunbook(runbookId))),
    }));
    const { restored, unrestored } = requireEndedRun(context, runId).run;
    return {
      title: text('plan.title', { what: titleOfRun(context, runId) }),
      outcome: {
        changesNothing: false,
        keepsData: conflict === 'keep',
        figures: drafts.flatMap(({ outcome, words }) =>
          (outcome?.figures ?? []).map((figure) => ({ ...figure, label: words(figure.label) })),
        ),
      },
      changes: drafts.flatMap(({ changes, words }) =>
        changes.map(({ now, after, seen, ...change }) => ({
          ...change,
          now: words(now),
          after: words(after),
          ...(seen && { seen: words(seen) }),
        })),
      ),
      warnings: [...left, ...drafts.flatMap(({ warnings, words }) => warnings.map(words))],
      wayBack: text('wayBack'),
      data: {
        runId,
        left,
        ...(restored && { unrestored: restored }),
        ...(unrestored && { restored: unrestored }),
        calls: calls.map(({ draft, ...call }) => ({ ...call, data: draft.data })),
      } satisfies UndoData,
    };
  },
  about: ({ runId }: UndoData) => ({ undoes: runId }),
  steps({ calls, left }: UndoData): readonly Step[] {
    const steps = calls.flatMap(stepsOfCall);
    // No part is undone unless all can be.
    const { checks = [], others = [] } = Object.groupBy(steps, ({ kind, when }) =>
      kind === 'check' && !when ? 'checks' : 'others',
    );
    return [
      ...(calls.some(({ setsWritesAside }) => setsWritesAside) ? [unwrittenCheck] : []),
      ...checks,
      ...others,
      ...(left.length > 0 ? [leftStep(left)] : []),
    ];
  },
  conclude: ({ restored, unrestored }: UndoData, run) =>
    judgeRun(run).status === 'done'
      ? { sentence: text('result'), showsActs: true, ...(restored && { restored }), ...(unrestored && { unrestored }) }
      : undefined,
});

async function planPart(
  context: RunbookContext,
  part: UndoPart,
  asked: { readonly runId: string; readonly oldWins: boolean },
): Promise<{ readonly left: Text } | (Omit<PlannedCall, 'data'> & { readonly draft: PlanDraft<unknown> })> {
  if ('log' in part) {
    const draft = await loggedValuesRunbook.plan(context, { ...part, ...asked });
    return { runbookId: loggedValuesRunbook.id, parameters: {}, draft };
  }
  const { runbookId, parameters, state } = part;
  const [runbook, command] = [
    calledRunbook(runbookId),
    runbookCommand('run', runbookId, parameters, context.profile.id),
  ];
  try {
    const hasChanged = !asked.oldWins && state !== (await withState(context, part)).state;
    if (hasChanged && ![backupCutBackRunbook, backupCutOverRunbook].includes(runbook))
      return { left: text('left.changed', { command }) };
    const draft = await runbook.plan(context, parseRunbookParameters(runbook, parameters));
    return { runbookId, parameters, draft, setsWritesAside: hasChanged };
  } catch (error) {
    if (!(error instanceof AppError) || !['not_found', 'conflict', 'bad_request'].includes(error.code)) throw error;
    return { left: text('left.refused', { reason: errorWording(error) }) };
  }
}

function stepsOfCall({ runbookId, parameters, data }: PlannedCall, index: number): readonly Step[] {
  const runbook = calledRunbook(runbookId);
  const how = { ...wordsOfCall(runbook), prefix: `${index + 1}.`, base: {}, firstGuide: undefined, later: false };
  // An undo has none of the parameters that a blocked call advises, so it offers the call as a run of its own.
  const offering = (reading: Reading): Reading =>
    reading.ok || runbook === loggedValuesRunbook
      ? reading
      : { ...reading, offers: [runbookOffer('alone', runbookId, parameters)] };
  return inlineSteps(runbook.steps(data), { ...how, explain: () => undefined }).map((step) =>
    step.kind === 'check' ? { ...step, read: (context: RunbookContext) => step.read(context).then(offering) } : step,
  );
}

/** Leaving the collections and undoing the keys of the same restore would put the two databases at different times. */
const unwrittenCheck: Step = check('unwritten', async () => ({
  ok: false,
  text: text('unwritten.not'),
  offers: [{ ...runbookOffer('anyway', UNDO_RUNBOOK, { conflict: 'old' }), amendsPlan: true }],
}));

const leftStep = (left: readonly Text[]): Step =>
  journalledAct<RunbookContext>('listed', {
    id: 'list',
    title: text('act.list'),
    cancellable: true,
    async act(context) {
      for (const [index, why] of left.entries()) await context.missing(`left ${index + 1}`, why);
      return undefined;
    },
  });
