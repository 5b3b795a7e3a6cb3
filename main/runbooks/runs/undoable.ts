// Gives a runbook what its undo needs: the parameter that declines the undo log, the check that the log has room, and the record of the runs
// that take back any other change.

import { hash } from 'node:crypto';
import { z } from 'zod';
import { parameter } from '../../../shared/input/parameter-form.ts';
import type { InverseRun } from '../../../shared/model/runs/undo.ts';
import { textsOf } from '../../../shared/text.ts';
import { errorWordingWithHint } from '../../kit/app-error.ts';
import { checkStep, liveWarning, runbookOffer } from '../../steps/make-steps.ts';
import { mergeNeeds } from '../../steps/needs.ts';
import { canonicalJson } from '../engine/records/plan-hash.ts';
import type { ActStep, CheckStep, Runbook, RunbookContext, RunbookUndo, Step } from '../engine/runbook.ts';
import { AppError } from '../../../shared/errors.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const text = textsOf<typeof en>();

const READINGS_AT_ONCE = 8;
/** From this size on, the DUMP of a key blocks Redis for tens of milliseconds. */
export const BLOCKING_KEY_BYTES = 4 * 1024 * 1024;
const DECLINED = 'discard-without-backup';
/** The parameter `losingCopy`. */
export const LosingCopyParameter = z.enum(['save', DECLINED]).default('save');

type InCode = Omit<Runbook, 'origin' | 'guided' | 'asksApproval' | 'fields'>;

const isDeclined = (data: unknown): boolean => (data as { declinesUndo?: true }).declinesUndo === true;

export function withUndo(runbook: InCode): InCode {
  const { undo } = runbook;
  if (typeof undo !== 'object') return runbook;
  const saving = undo.saves ? savingByDefault(runbook, undo) : runbook;
  if (!undo.inverses) return saving;
  return {
    ...saving,
    steps(data) {
      const steps = saving.steps(data);
      const last = steps.findLast((step) => step.kind === 'act' && !step.when && !step.isLeftOut);
      const inverses: ActStep['inverses'] = async (context) =>
        mapConcurrently(await undo.inverses!(data, context), READINGS_AT_ONCE, async (inverse) => {
          if (inverse.state !== undefined) return inverse;
          return withState(context, inverse).catch((error: unknown) => {
            if (!(error instanceof AppError)) throw error;
            // The change is made, and must not be rolled back for this. Without a state, the undo takes its subject for changed.
            return inverse;
          });
        });
      return steps.map((step) => (step === last ? { ...step, inverses } : step));
    },
  };
}

/** Reads the state of the subject as it is now. */
export async function withState(context: RunbookContext, { runbookId, parameters }: InverseRun): Promise<InverseRun> {
  const inverse = context.runbook(runbookId);
  if (!inverse.stateOf) return { runbookId, parameters };
  // The plan's readings are older than the act.
  const state = await inverse.stateOf({ ...context }, parameters);
  return { runbookId, parameters, state: hashOfState(state) };
}

export const hashOfState = (state: unknown): string => hash('sha256', canonicalJson(state ?? null));

function savingByDefault(runbook: InCode, undo: RunbookUndo<unknown>): InCode {
  const savedOf = (data: unknown) => !isDeclined(data) && undo.saves!(data);
  return {
    ...runbook,
    texts: { en: { ...en, ...runbook.texts.en }, ar: { ...ar, ...runbook.texts.ar } },
    parameters: (runbook.parameters as z.ZodObject).extend({
      losingCopy: parameter(LosingCopyParameter, { rare: true }),
    }),
    needs: {
      ...runbook.needs,
      ofPlan: (data) =>
        mergeNeeds([
          runbook.needs?.ofPlan?.(data) ?? {},
          { redisOptionalPermissions: savedOf(data) === 'redis' ? ['DUMP', 'PTTL'] : [] },
        ]),
    },
    async plan(context, given, earlier) {
      const { losingCopy, ...own } = given as { readonly losingCopy: string };
      const draft = await runbook.plan(context, own, earlier);
      // Inverses in the plan hold the old values, as the undo log would.
      const { inverses, ...data } = draft.data as { readonly inverses?: unknown };
      if (inverses === undefined && !undo.saves!(data)) return draft;
      if (losingCopy !== DECLINED) {
        const largest = context.isConfirmed || inverses ? null : await undo.largestKey?.(context, data);
        const blocks = largest && largest.bytes > BLOCKING_KEY_BYTES ? [liveWarning(text('undo.blocks', largest))] : [];
        return { ...draft, warnings: [...draft.warnings, ...blocks], wayBack: draft.wayBack ?? text('undo.wayBack') };
      }
      const changes = draft.changes.map((each) => (each.value ? { ...each, value: 'unrecorded' as const } : each));
      return {
        ...draft,
        changes,
        wayBack: text('undo.declined'),
        data: { ...data, declinesUndo: true },
      };
    },
    steps(data) {
      const steps = runbook.steps(data);
      if (isDeclined(data)) return steps.map(withoutUndoLog);
      if (!savedOf(data)) return steps;
      const firstAct = steps.findIndex(({ kind }) => kind !== 'check');
      return steps.toSpliced(firstAct, 0, undoLogCheck(runbook.id, undo, data));
    },
  };
}

function withoutUndoLog(step: Step): Step {
  if (step.kind !== 'act') return step;
  const { act, cleanUp } = step;
  return {
    ...step,
    act: (context) => act({ ...context, undo: null }),
    ...(cleanUp && { cleanUp: (context) => cleanUp({ ...context, undo: null }) }),
  };
}

function undoLogCheck(runbookId: string, undo: RunbookUndo<unknown>, data: unknown): CheckStep {
  const offers = [{ ...runbookOffer('undo.decline', runbookId, { losingCopy: DECLINED }), amendsPlan: true } as const];
  return checkStep<RunbookContext>(
    'check-undo',
    text('check.undo'),
    async (context) => {
      const [{ placeOfRunLog }, { requireDump }, bytes = 0] = await Promise.all([
        import('../../backup/undo.ts'),
        import('../../servers/redis/bulk/saved-keys.ts'),
        undo.bytes?.(context, data),
      ]);
      const [place] = await Promise.all([
        placeOfRunLog(context.backups, bytes),
        undo.saves!(data) === 'redis' && requireDump(context.redis!),
      ]);
      return { ok: true, text: text('undo.ready', { place }) };
    },
    (error) => ({ ok: false, text: text('undo.impossible', { reason: errorWordingWithHint(error) }), offers }),
  );
}
