// What the screens say about other consoles: who is changing something, and whether the shared history is complete.

import { holderOfRun } from '../../../../shared/model/runs/shown-run.ts';
import { isRunActive, type RunSummary } from '../../../../shared/model/run.ts';
import { findRunbook, runbookIdOfRun } from '../../../../shared/runbook-id.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Notice } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { useRunbooks } from '../../../stores/runbooks-store.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { sayText, translateError, useWords } from '../../../words/words.ts';
import { isOneOf } from '../run-list.ts';
import { useOwnNames, usePersonAt } from './people.ts';
import en from './en.json';

/** The changes that colleagues are making now, and those that their consoles have left unfinished. */
export function ColleaguesRuns({ profileId }: { readonly profileId: string }) {
  const t = useWords(en);
  const personAt = usePersonAt();
  const ownNames = useOwnNames();
  const open = useStream('runs.watch', {}, ({ data }) =>
    Object.values(data?.runs ?? {}).filter(
      (run) => run.profileId === profileId && run.endedMs === null && !run.dryRun && !run.onlyWatches,
    ),
  );
  // The others have the banner that stands above every screen.
  const isColleagues = ({ console, status, operator }: RunSummary): boolean =>
    console
      ? isRunActive(status) || (status === 'interrupted' && !isOneOf(ownNames, operator))
      : status === 'running' && ownNames.length > 0 && !isOneOf(ownNames, operator);
  const runs = open.filter(isColleagues);
  const { runbooks, status } = useRunbooks(runs.length > 0);
  if (status !== 'ready') return null;
  return runs.map((run) => {
    const runbook = findRunbook(runbooks, runbookIdOfRun(run));
    if (runbook?.effect === 'read' && !runbook.guided) return null;
    const stage = isRunActive(run.status) ? 'active' : run.awaitsAnswer ? 'awaits' : 'interrupted';
    return (
      <Notice
        key={run.id}
        {...(stage === 'interrupted' && { health: 'attention' })}
        title={t(`now.${stage}`, {
          who: stage === 'awaits' ? run.operator : personAt(holderOfRun(run), run.console),
          title: sayText(run.title, runbook?.texts),
        })}
        action={
          <ButtonLink href={href('runs', run.id)}>{t(stage === 'active' ? 'now.follow' : 'now.open')}</ButtonLink>
        }
      >
        <p className="line-clamp-2 wrap-anywhere">
          <RelativeTime atMs={run.startedMs} />
          {run.reason !== '' && ' · '}
          <bdi>{run.reason}</bdi>
        </p>
      </Notice>
    );
  });
}

/** `needsTeam`: it says nothing while this is the only console. */
export function HistoryNotice({
  profileId,
  needsTeam = false,
}: {
  readonly profileId: string;
  readonly needsTeam?: boolean;
}) {
  const t = useWords(en);
  const history = useStream('team.watch', {}, ({ data }) => data?.connections[profileId]);
  if (needsTeam && !history?.consoles.length) return null;
  const [behind] = history?.behind ?? [];
  const [skipped] = history?.skipped ?? [];
  return (
    <>
      {behind && (
        <Notice health="unknown" title={t('behind', { store: behind.storeId })}>
          <p className="wrap-anywhere">{translateError(behind.error).message}</p>
        </Notice>
      )}
      {skipped && (
        <Notice health="attention" title={t('skipped', { count: history!.skipped.length })}>
          <p className="wrap-anywhere">{translateError(skipped.error).message}</p>
        </Notice>
      )}
    </>
  );
}
