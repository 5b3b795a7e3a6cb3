// The record of a run that other consoles have worked on, as this console may use it. Pure.

import type { SignOfLife } from '../../../team/team-history.ts';
import { markRunInterrupted, replayJournal, withUpdatedStep, type RunRecord } from '../records/run-record.ts';
import type { MergedJournal } from './merge-journals.ts';

export function replaySharedJournal({ entries, holder, takenFrom, origin, lacksHashes }: MergedJournal): RunRecord {
  const record = replayJournal(entries);
  const { run, plan } = record.state;
  const here = origin && { profileId: origin.profileId };
  const isOnlyShown = lacksHashes || takenFrom.some(({ isTrusted }) => !isTrusted);
  return {
    ...record,
    state: {
      ...record.state,
      run: { ...run, ...here, ...(origin && { startedOn: origin.console }), ...(holder && { console: holder }) },
      plan: { ...plan, ...here, target: origin?.profileName ?? plan.target },
    },
    takenFrom,
    ...(origin && { startedElsewhere: plan }),
    // Without its data, no code of a runbook ever sees what a stranger has written.
    ...(isOnlyShown && { isOnlyShown, data: null, records: {} }),
  };
}

/** Of a run that another console has not ended. It cannot be steered from here. */
export function asLastHeard(record: RunRecord, sign: SignOfLife | undefined): RunRecord {
  if (sign === undefined || sign.isGone) return markRunInterrupted({ ...record, mayLackEntries: true });
  const shown = Object.entries(sign.progress).reduce(
    (before, [step, progress]) => withUpdatedStep(before, step, { progress }),
    record,
  );
  return { ...shown, state: { ...shown.state, canPause: false, canCancel: false } };
}
