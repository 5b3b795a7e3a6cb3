// These components point to runs that wait for an operator: a banner, a prefix of the page title, and a toast when a run begins to wait.

import { useEffect, useRef } from 'react';
import { CirclePause } from 'lucide-react';
import { type RunSummary } from '../../../shared/model/run.ts';
import { findRunbook, runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { showToast } from '../../components/toasts.ts';
import { sayText, useWords } from '../../words/words.ts';
import { parseRoute, href, useRoute } from '../../route.ts';
import { runbooksStore, useRunbooks } from '../../stores/runbooks-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { isOneOf, newlyWaitingRuns, runsNeedingAttention, waitsForReader } from './run-list.ts';
import { useOwnNames } from './team/people.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { ButtonLink } from '../../components/Button.tsx';
import { Banner } from '../../components/States.tsx';
import en from './en.json';
import { shownRunStatus } from '../../../shared/model/runs/shown-run.ts';

export function useRunsNeedingAttention(): readonly RunSummary[] {
  return runsNeedingAttention(useStream('runs.watch', {}, ({ data }) => data?.runs) ?? {}, useOwnNames());
}

/** Returns the prefix of the page title while a run waits for an answer, and otherwise an empty string. */
export function useWaitingRunTitlePrefix(): string {
  const t = useWords(en);
  const ownNames = useOwnNames();
  return useRunsNeedingAttention().some((run) => waitsForReader(run, ownNames)) ? `${t('attention.title')} · ` : '';
}

/** The toast is delayed by this time, because a user who starts a run is taken to its screen and then needs no toast. */
const MESSAGE_AFTER_MS = 1_000;

/** Shows one toast when a run begins to wait, unless that run's screen is open. */
export function useWaitingRunToast(): void {
  const t = useWords(en);
  const runs = useStream('runs.watch', {}, ({ data }) => data?.runs);
  useRunbooks(Object.values(runs ?? {}).some(({ endedMs }) => endedMs === null));
  const ownNames = useOwnNames();
  const before = useRef<Readonly<Record<string, RunSummary>> | null>(null);
  useEffect(() => {
    if (runs === undefined) return;
    for (const run of newlyWaitingRuns(before.current, runs, ownNames)) {
      setTimeout(() => {
        const texts = findRunbook(runbooksStore.getState().runbooks, runbookIdOfRun(run))?.texts;
        const { screen, id } = parseRoute(window.location.hash);
        if (screen === 'runs' && id === run.id) return;
        showToast({ health: 'attention', text: t(waitingKeyOf(run, ownNames), { title: sayText(run.title, texts) }) });
      }, MESSAGE_AFTER_MS);
    }
    before.current = runs;
  }, [runs, ownNames, t]);
}

/** A run that this console has handed over stays in sight here until the colleague takes it. */
export function waitingKeyOf({ console, operator, awaitsAnswer }: RunSummary, ownNames: readonly string[]) {
  const isReaders = ownNames.length === 0 || isOneOf(ownNames, operator);
  if (awaitsAnswer && !isReaders) return 'attention.waitingFor';
  return console && console.operator !== operator ? 'attention.handedOver' : 'attention.waiting';
}

/** A run waits since its newest step began, which may be hours after its start. */
function StandingSince({ run }: { readonly run: RunSummary }) {
  const stepMs = useStream(
    'run.watch',
    { runId: run.id },
    ({ data }) => data && Math.max(run.startedMs, ...Object.values(data.steps).map(({ startedMs }) => startedMs ?? 0)),
  );
  const atMs = shownRunStatus(run) === 'waiting' ? stepMs : run.startedMs;
  return atMs !== undefined && <RelativeTime atMs={atMs} />;
}

/** This banner appears on every screen, and links to each run that is waiting, interrupted or paused. */
export function RunAttentionBanner() {
  const t = useWords(en);
  const route = useRoute();
  const ownNames = useOwnNames();
  // The banner omits the run whose screen is open, because that screen shows its status already.
  const standing = useRunsNeedingAttention().filter((run) => !(route.screen === 'runs' && route.id === run.id));
  const [run, ...others] = standing;
  const { runbooks } = useRunbooks(run !== undefined);
  if (run === undefined || (run.status !== 'waiting' && run.status !== 'interrupted' && run.status !== 'paused'))
    return null;
  const texts = findRunbook(runbooks, runbookIdOfRun(run))?.texts;
  return (
    <Banner tone="attention" Icon={CirclePause} role="status">
      <span className="flex-1 min-w-200">
        <strong>
          {t(shownRunStatus(run) === 'waiting' ? waitingKeyOf(run, ownNames) : `attention.${run.status}`, {
            operator: run.operator,
            title: sayText(run.title, texts),
          })}
        </strong>{' '}
        <span className="text-muted">
          <StandingSince run={run} />
        </span>
      </span>
      {others.length > 0 && (
        <a className="underline" href={href('runs')}>
          {t('attention.more', { count: others.length })}
        </a>
      )}
      <ButtonLink href={href('runs', run.id)}>
        {t(`attention.open.${run.console && run.awaitsAnswer ? 'waiting' : run.status}`)}
      </ButtonLink>
    </Banner>
  );
}
