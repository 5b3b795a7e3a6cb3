// Every run of the shown profile: what was done, by whom, why, and how it ended.

import { Activity } from 'lucide-react';
import { ButtonLink } from '../../components/Button.tsx';
import { EmptyState, StreamLoader } from '../../components/States.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useProfileId, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { interruptedRuns, recentRuns } from './run-list.ts';
import { InterruptedRun, RunTable } from './RunTable.tsx';
import { RefreshWorkerRunsButton, WorkerConnectionNotice } from './worker/WorkerParts.tsx';
import en from './en.json';

export function RunsScreen() {
  const t = useWords(en);
  const profileId = useProfileId();
  const stream = useStream('runs.watch', {});
  const profile = useSelectedProfileRow()?.profile;
  const workers = useStream('workers.watch', {}, ({ data }) => data);
  const contact = workers?.contacts[profileId ?? ''];
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('list.title')}
        subtitle={t('list.subtitle')}
        actions={profile && <RefreshWorkerRunsButton profile={profile} />}
      />
      <WorkerConnectionNotice contact={contact} />
      <StreamLoader stream={stream} onRetry={() => streamStore('runs.watch', {}).retry()}>
        {(own) => {
          const runs = { ...workers?.runs, ...own.runs };
          const recent = recentRuns(runs, profileId);
          const interrupted = interruptedRuns(runs, profileId);
          return (
            <>
              {interrupted.map((run) => (
                <InterruptedRun key={run.id} run={run} />
              ))}
              <Panel title={t('list.all')} fill>
                {recent.length === 0 ? (
                  <EmptyState
                    icon={<Activity size={22} />}
                    title={t('list.empty')}
                    text={t('list.emptyText')}
                    action={<ButtonLink href={href('runbooks')}>{t('list.emptyAction')}</ButtonLink>}
                  />
                ) : (
                  <RunTable caption={t('list.all')} runs={recent} hearsWorker={contact?.status === 'connected'} />
                )}
              </Panel>
            </>
          );
        }}
      </StreamLoader>
    </ScreenBody>
  );
}
