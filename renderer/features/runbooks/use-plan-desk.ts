// Everything the plan screen works with: the form's values, the live plan made for them, what is typed to confirm it, and
// what stands between it and the start.

import { useCallback, useEffect, useEffectEvent, useRef, useState } from 'react';
import { withoutPasswords } from '../../../shared/input/passwords.ts';
import { engineParametersOf } from '../../../shared/views/cures.ts';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import { isRunActive, type Plan, type RunbookInfo, type RunSummary } from '../../../shared/model/run.ts';
import type { ParameterField } from '../../../shared/model/runs/parameter-field.ts';
import type { AppError } from '../../../shared/errors.ts';
import {
  canRunOnWorker,
  isAboutRun,
  workerLocationOf,
  type WorkerLocation,
} from '../../../shared/model/places/worker.ts';
import { findRunbook, runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { goTo, useMirroredAddress } from '../../route.ts';
import { sayText } from '../../words/words.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { initialParameters, missingFields, type RunbookFormValues, parametersToSubmit } from './form/form.ts';
import { type PlanRouteParams, planHref } from './plan-address.ts';
import { findDryRunBlocker, findRunStartBlocker, type RunStartBlocker } from './start-conditions.ts';
import {
  resolveFieldChoice,
  limitChoicesToBuckets,
  type RunbookFieldChoices,
  useRunbookFieldChoices,
  allowedFieldValues,
} from './form/use-offers.ts';
import { type LivePlan, usePlan } from './use-plan.ts';
import { keepOriginOfRun } from '../run/outcome/origin.ts';
import { DAILY_FORMS } from './form/daily-forms.ts';
import { useIsFormInvalid } from '../../components/form/FormScope.tsx';
import { isTyping } from '../../components/form/gestures.ts';

export interface PlanScreenState {
  readonly offers: RunbookFieldChoices;
  readonly values: RunbookFormValues;
  readonly isUntouched: boolean;
  readonly change: (name: string, value: string) => void;
  /** Where else this runbook can run on this connection, and where it will; null: in this console. */
  readonly place: WorkerLocation | null;
  readonly on: WorkerLocation | null;
  readonly setOn: (on: WorkerLocation | null) => void;
  readonly missing: readonly ParameterField[];
  /** A field has rejected its input. The values lack that input, so no plan is made of them. */
  readonly isInvalid: boolean;
  readonly live: LivePlan;
  /** The plan on screen; null while there is none for a whole form. */
  readonly plan: Plan | null;
  readonly takeNewer: () => void;
  readonly reason: string;
  readonly setReason: (reason: string) => void;
  readonly confirmation: string;
  readonly setConfirmation: (confirmation: string) => void;
  /** The approval file's text; good for the plan on screen only. */
  readonly approval: string | null;
  readonly setApproval: (approval: string | null) => void;
  readonly obstacle: RunStartBlocker | null;
  readonly lacksOnlyApproval: boolean;
  readonly starter: RunStarter;
  /** Does nothing while there is an obstacle. */
  readonly start: (takeOver?: { readonly reason: string }) => void;
  readonly dryRun: (() => void) | null;
}

export function usePlanScreenState(runbook: RunbookInfo, profile: ProfileRow, asked: PlanRouteParams): PlanScreenState {
  const { fields } = runbook;
  const profileId = profile.profile.id;
  const isPlaced = isAboutRun(runbook.id) ? Boolean(asked.on) : canRunOnWorker(runbook.id);
  const place = runbook.origin !== 'own' && isPlaced ? workerLocationOf(profile.profile) : null;
  const [wanted, setOn] = useState(asked.on ?? null);
  const on = wanted === place ? place : null;
  const allOffers = useRunbookFieldChoices(profileId);
  const offers = on === null ? allOffers : limitChoicesToBuckets(allOffers, profile.profile);
  const [touched, setTouched] = useState<RunbookFormValues>({});
  const [reason, setReason] = useState('');
  const [confirmation, setConfirmation] = useState('');
  const [given, setGiven] = useState<{ readonly planHash: string; readonly approval: string } | null>(null);

  const offered = Object.fromEntries(
    fields.flatMap((field) =>
      allowedFieldValues(field, offers) ? [[field.name, allowedFieldValues(field, offers)!]] : [],
    ),
  );
  const named = Object.fromEntries(
    fields.flatMap((field) => {
      const value = asked.parameters[field.name];
      return value === undefined ? [] : [[field.name, resolveFieldChoice(field, value, offers)]];
    }),
  );
  const values = {
    ...initialParameters(fields, { ...DAILY_FORMS[runbook.id]?.initial?.(named), ...named }, offered),
    ...touched,
  };
  const missing = missingFields(fields, values);
  const isInvalid = useIsFormInvalid();
  const isComplete = missing.length === 0 && !isInvalid;
  // Built-in runbooks take `host:port` too. Resolved here, it would change with the board, and each change disables the start button.
  const unresolved = runbook.origin === 'code' && { ...asked.parameters, ...touched };
  const ofEngine = Object.entries(asked.parameters).filter(([name]) => engineParametersOf(runbook).includes(name));
  const parameters = {
    ...parametersToSubmit(fields, { ...values, ...unresolved }),
    ...Object.fromEntries(ofEngine),
  };
  const live = usePlan(profileId, runbook.id, isComplete ? parameters : null, asked.from, on);
  const starter = useStart(live.readAgain);
  const address = { ...asked, parameters, on };
  useMirroredAddress(planHref(runbook.id, { ...address, parameters: withoutPasswords(runbook.fields, parameters) }));

  const plan = isComplete ? live.plan : null;
  const approval = plan !== null && given?.planHash === plan.hash ? given.approval : null;
  const situation = {
    plan,
    planIsCurrent: live.isCurrent && live.error === null,
    hasNewer: live.newer !== null,
    readOnly: profile.readOnly,
    environment: profile.profile.environment,
    reason,
    confirmation,
    isApproved: approval !== null,
  };
  const obstacle = findRunStartBlocker(situation);
  const common = { address, confirmation, reason, approval };
  return {
    offers,
    values,
    isUntouched: Object.keys(touched).length === 0,
    change(name, value) {
      starter.forgetError();
      setTouched((before) => ({ ...before, [name]: value }));
    },
    place,
    on,
    setOn(chosen) {
      starter.forgetError();
      setGiven(null); // an approval counts where it was requested
      setOn(chosen);
    },
    missing,
    isInvalid,
    live,
    plan,
    takeNewer() {
      starter.forgetError();
      live.takeNewer();
    },
    reason,
    setReason,
    confirmation,
    setConfirmation,
    approval,
    setApproval: (text) => setGiven(text === null || plan === null ? null : { planHash: plan.hash, approval: text }),
    obstacle,
    lacksOnlyApproval: findRunStartBlocker({ ...situation, isApproved: true }) === null,
    starter,
    start(takeOver) {
      if (plan !== null && obstacle === null)
        starter.start({ ...common, plan, dryRun: false, takeOver: takeOver ?? null });
    },
    dryRun:
      plan === null || plan.effect === 'read' || findDryRunBlocker(situation) !== null
        ? null
        : () => starter.start({ ...common, plan, dryRun: true, takeOver: null }),
  };
}

export interface RunStartRequest {
  readonly plan: Plan;
  readonly address: PlanRouteParams;
  readonly confirmation: string;
  readonly reason: string;
  /** The approval file's text, where the plan asks for one. */
  readonly approval: string | null;
  readonly dryRun: boolean;
  /** Takes the lease of an owner that is silent. */
  readonly takeOver: { readonly reason: string } | null;
}

export interface RunStarter {
  readonly isStarting: boolean;
  readonly error: AppError | null;
  readonly start: (request: RunStartRequest) => void;
  readonly forgetError: () => void;
}

/**
 * Starts exactly the plan on screen. A refusal is shown; when the servers moved on, they are read again at once so that the new
 * plan can be offered.
 */
function useStart(onConflict: () => void): RunStarter {
  const [isStarting, setIsStarting] = useState(false);
  const [error, setError] = useState<AppError | null>(null);
  // A second press before the button is drawn as busy must not start a second run.
  const isUnderWay = useRef(false);
  const start = useCallback(
    ({ plan, address, confirmation, reason, ...options }: RunStartRequest): void => {
      if (isUnderWay.current) return;
      isUnderWay.current = true;
      setIsStarting(true);
      setError(null);
      const { profileId, runbookId, hash: planHash } = plan;
      call('runbooks.start', {
        ...address,
        ...options,
        profileId,
        runbookId,
        planHash,
        confirmation: confirmation.trim(),
        reason: reason.trim(),
      })
        .then(({ runId }) => {
          keepOriginOfRun(runId);
          goTo('runs', runId);
        })
        .catch((failure: unknown) => {
          const refusal = toAppError(failure);
          setError(refusal);
          if (refusal.code === 'conflict' || refusal.code === 'blocked') onConflict();
        })
        .finally(() => {
          isUnderWay.current = false;
          setIsStarting(false);
        });
    },
    [onConflict],
  );
  const forgetError = useCallback(() => setError(null), []);
  return { isStarting, error, start, forgetError };
}

/** Ctrl+Enter (Cmd+Enter) starts, from anywhere on the plan screen; the caller decides whether it may. */
export function useStartRunShortcut(start: () => void): void {
  const onStart = useEffectEvent(start);
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
      // The help and the top bar have fields too, which are no part of the plan.
      if (isTyping(event) && (event.target as Element).closest('main') === null) return;
      if (document.querySelector('[role="dialog"], [role="alertdialog"]') !== null) return;
      event.preventDefault();
      event.stopPropagation();
      onStart();
    };
    // While it comes down: controls keep Enter to themselves on its way up.
    document.addEventListener('keydown', onKeyDown, { capture: true });
    return () => document.removeEventListener('keydown', onKeyDown, { capture: true });
  }, []);
}

/** The run that goes on now on a profile: only one may change a target at a time, so it is shown before the button is pressed. */
export function useRunningRun(profileId: string): { readonly run: RunSummary; readonly title: string } | null {
  const { runbooks } = useRunbooks();
  const run = useStream('runs.watch', {}, ({ data }) =>
    Object.values(data?.runs ?? {}).find(
      (each) => each.profileId === profileId && isRunActive(each.status) && !each.onlyWatches,
    ),
  );
  if (run === undefined) return null;
  return { run, title: sayText(run.title, findRunbook(runbooks, runbookIdOfRun(run))?.texts) };
}
