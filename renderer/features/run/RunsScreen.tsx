// Every run of the shown profile: what was done, by whom, why, and how it ended.

import { Activity } from 'lucide-react';
import { useState } from 'react';
import type { RunSummary } from '../../../shared/model/run.ts';
import { RECENT_RUNS } from '../../../shared/model/runs/history.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { EmptyState, StreamLoader } from '../../components/States.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useProfileId, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { interruptedRuns, mergeWorkerRuns, recentRuns } from './run-list.ts';
import { InterruptedRun, RunTable } from './RunTable.tsx';
import { RefreshWorkerRunsButton, WorkerConnectionNotice } from './worker/WorkerParts.tsx';
import { HistoryNotice } from './team/TeamNotices.tsx';
import en from './en.json';

export function RunsScreen() {
  const t = useWords(en);
  const profileId = useProfileId();
  const stream = useStream('runs.watch', {});
  const profile = useSelectedProfileRow()?.profile;
  const workers = useStream('workers.watch', {}, ({ data }) => data);
  const contact = workers?.contacts[profileId ?? ''];
  const hearsWorker = contact?.status === 'connected';
  const { older, hasAll, showOlder } = useOlderRuns(profileId);
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('list.title')}
        subtitle={t('list.subtitle')}
        actions={
          <>
            {profile && <RefreshWorkerRunsButton profile={profile} />}
            <ButtonLink href={href('audit')}>{t('list.audit')}</ButtonLink>
          </>
        }
      />
      <WorkerConnectionNotice contact={contact} />
      {profileId !== null && <HistoryNotice profileId={profileId} />}
      <StreamLoader stream={stream} onRetry={() => streamStore('runs.watch', {}).retry()}>
        {(own) => {
          const known = { ...Object.fromEntries(older.map((run) => [run.id, run])), ...own.runs };
          const runs = mergeWorkerRuns(known, workers?.runs ?? {}, hearsWorker);
          const mayHaveOlder = !hasAll && Object.keys(own.runs).length >= RECENT_RUNS;
          const recent = recentRuns(runs, profileId);
          const interrupted = interruptedRuns(runs, profileId);
          return (
            <>
              {interrupted.map((run) => (
                <InterruptedRun key={run.id} run={run} />
              ))}
              <Panel
                title={t(mayHaveOlder ? 'list.latest' : 'list.all')}
                aside={mayHaveOlder && <Button onClick={showOlder}>{t('list.older')}</Button>}
                fill
              >
                {recent.length === 0 ? (
                  <EmptyState
                    icon={<Activity size={22} />}
                    title={t('list.empty')}
                    text={t('list.emptyText')}
                    action={<ButtonLink href={href('runbooks')}>{t('list.emptyAction')}</ButtonLink>}
                  />
                ) : (
                  <RunTable caption={t('list.all')} runs={recent} hearsWorker={hearsWorker} />
                )}
              </Panel>
            </>
          );
        }}
      </StreamLoader>
    </ScreenBody>
  );
}

/** Each `showOlder` doubles how many are shown. */
function useOlderRuns(profileId: string | null) {
  const [loaded, setLoaded] = useState<{ profileId: string | null; limit: number; runs: readonly RunSummary[] }>();
  const shown = loaded?.profileId === profileId ? loaded : undefined;
  const limit = 2 * (shown?.limit ?? RECENT_RUNS);
  return {
    older: shown?.runs ?? [],
    hasAll: shown !== undefined && shown.runs.length < shown.limit,
    showOlder: (): void =>
      void call('runs.list', { profileId: profileId ?? undefined, limit }).then(
        (runs) => setLoaded({ profileId, limit, runs }),
        showErrorToast,
      ),
  };
}
