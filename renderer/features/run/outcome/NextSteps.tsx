// The buttons below the result of a run.

import { type RunState, type RunbookInfo } from '../../../../shared/model/run.ts';
import { useWords, sayText } from '../../../words/words.ts';
import commonEn from '../../../words/en.json';
import { useBackupSchedules } from '../../schedules/backups/use-backup-schedules.ts';
import { useProfileId } from '../../../stores/profile-store.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { OfferedRunbookLinks } from '../../runbooks/OfferedRunbookLinks.tsx';
import { href } from '../../../route.ts';
import type { SuggestedView } from '../../../../shared/model/runs/conclusion.ts';
import { followUpRunbooks } from '../../../../shared/model/runs/shown-run.ts';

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
  // Every link opens on the connection that is shown.
  if (useProfileId() !== run.profileId) return null;
  const views = (kind: SuggestedView['opens']) =>
    conclusion?.views
      ?.filter(({ opens }) => opens === kind)
      .map((view) => (
        <ButtonLink key={view.label.key} href={hrefOf(view)}>
          {sayText(view.label, texts)}
        </ButtonLink>
      ));
  const offers = followUpRunbooks(state);
  const isEnd = run.status === 'done' && !run.dryRun && offers.length === 0 && !conclusion?.views;
  return (
    <div className="flex flex-wrap gap-8 mt-10 mb-4 empty:hidden">
      {views('documents')}
      <OfferedRunbookLinks offers={offers} texts={texts} belongs={{ incidentId: run.incidentId }} />
      {!isScheduled && views('backup-schedule')}
      {isEnd && run.parentRunId !== null && (
        <ButtonLink href={href('runs', run.parentRunId)}>{t('backToRun')}</ButtonLink>
      )}
      {isEnd && plan.effect !== 'read' && <ButtonLink href={href('fleet')}>{t('toOverview')}</ButtonLink>}
    </div>
  );
}

function hrefOf(view: SuggestedView): string {
  if (view.opens === 'backup-schedule') return href('backups', undefined, { schedule: 'new' });
  return href('mongo', undefined, { tab: 'data', ...(view.namespace !== null && { collection: view.namespace }) });
}
