// The buttons below the result of a run.

import { isRunFinished, type Plan, type RunState, type RunbookInfo } from '../../../../shared/model/run.ts';
import { useWords, sayText } from '../../../words/words.ts';
import commonEn from '../../../words/en.json';
import { useBackupSchedules } from '../../schedules/backups/use-backup-schedules.ts';
import { useProfileId } from '../../../stores/profile-store.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { OfferedRunbookLinks } from '../../runbooks/OfferedRunbookLinks.tsx';
import { href, parseRoute } from '../../../route.ts';
import { screenDefinition } from '../../../screens.ts';
import { originOfRun } from './origin.ts';
import type { SuggestedView } from '../../../../shared/model/runs/conclusion.ts';
import {
  canUndoRun,
  followUpRunbooks,
  DISCARD_UNDO_RUNBOOK,
  UNDO_RUNBOOK,
} from '../../../../shared/model/runs/shown-run.ts';
import { planHref } from '../../runbooks/plan-address.ts';

export function NextSteps({
  state,
  texts,
}: {
  readonly state: RunState;
  readonly texts: RunbookInfo['texts'] | undefined;
}) {
  const t = useWords(commonEn);
  const { run, plan, conclusion } = state;
  const isScheduled = useBackupSchedules(run.profileId).length > 0;
  const origin = isRunFinished(run.status) && !run.dryRun ? originOfRun(run.id) : null;
  const screen = useWords(screenDefinition(parseRoute(origin ?? '').screen).words)('screen');
  // Every link opens on the connection that is shown.
  if (useProfileId() !== run.profileId) return null;
  const isOrigin = (address: string): boolean => origin !== null && isSamePlace(address, origin);
  const views = (isSchedule: boolean) =>
    conclusion?.views
      ?.filter((view) => (view.opens === 'backup-schedule') === isSchedule && !isOrigin(hrefOf(view, plan)))
      .map((view) => (
        <ButtonLink key={hrefOf(view, plan)} href={hrefOf(view, plan)}>
          {view.label ? sayText(view.label, texts) : t(`see.${view.opens}`)}
        </ButtonLink>
      ));
  const offers = followUpRunbooks(state);
  const isEnd = run.status === 'done' && !run.dryRun;
  const hasNoOther = offers.length === 0 && !conclusion?.views;
  return (
    <div className="flex flex-wrap gap-8 mt-10 mb-4 empty:hidden">
      {origin !== null && <ButtonLink href={origin}>{t('backToScreen', { screen })}</ButtonLink>}
      {views(false)}
      <OfferedRunbookLinks offers={offers} texts={texts} belongs={{ incidentId: run.incidentId }} />
      {!isScheduled && views(true)}
      {/* The result of a revert has its own button. */}
      {canUndoRun(state) && state.outputs['revert'] !== run.id && (
        <ButtonLink
          href={planHref(UNDO_RUNBOOK, { parameters: { run: run.id }, on: run.on ?? null, incidentId: run.incidentId })}
        >
          {t('undoRun')}
        </ButtonLink>
      )}
      {canUndoRun(state) && state.undo!.some((part) => 'log' in part) && (
        <ButtonLink href={planHref(DISCARD_UNDO_RUNBOOK, { parameters: { run: run.id }, on: run.on ?? null })}>
          {t('discardUndo')}
        </ButtonLink>
      )}
      {isEnd && run.parentRunId !== null && (
        <ButtonLink href={href('runs', run.parentRunId)}>{t('backToRun')}</ButtonLink>
      )}
      {isEnd && hasNoOther && plan.effect !== 'read' && origin === null && (
        <ButtonLink href={href('fleet')}>{t('see.servers')}</ButtonLink>
      )}
    </div>
  );
}

/** The origin may say more, such as the filter that was typed there. */
function isSamePlace(address: string, origin: string): boolean {
  const [view, from] = [parseRoute(address), parseRoute(origin)];
  const names = [...Object.keys(view.parameters), 'tab', 'collection'];
  return view.screen === from.screen && names.every((name) => view.parameters[name] === from.parameters[name]);
}

function hrefOf({ opens, namespace, among }: SuggestedView, { database }: Plan): string {
  switch (opens) {
    case 'servers':
      return href('fleet');
    case 'applications':
    case 'backups':
    case 'move':
    case 'slots':
      return href(opens);
    case 'backup-schedule':
      return href('backups', undefined, { schedule: 'new' });
    case 'keys':
      return href('redis', undefined, {
        tab: opens,
        ...(typeof database === 'number' && { database: String(database) }),
      });
    case 'clients':
    case 'settings':
      return href('redis', undefined, { tab: opens });
    case 'sentinels':
      return href('redis', undefined, { tab: 'sentinel' });
    case 'documents':
      return href('mongo', undefined, {
        tab: 'data',
        ...(namespace ? { collection: namespace } : among && { only: among.join() }),
      });
    default:
      return href('mongo', undefined, { tab: opens });
  }
}
