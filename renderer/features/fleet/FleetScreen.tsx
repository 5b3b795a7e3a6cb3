// The Overview: what is wrong first, then the servers as they stand, what can be restored, and what happened.

import { useDeferredValue, useRef } from 'react';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { roundedAge } from '../../../shared/text.ts';
import { groupProblemsByCause } from '../../../shared/texts/problem-order.ts';
import { fleetSummary } from '../../../shared/views/fleet.ts';
import { Panel } from '../../components/Screen.tsx';
import { ErrorState, Skeleton } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { useNow } from '../../stores/now-store.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { streamStore } from '../../stores/use-stream.ts';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import { RecentDataLossNotice } from '../backups/timeline/RecentDataLossNotice.tsx';
import { PendingApprovals } from '../approval/PendingApprovals.tsx';
import { MoveNotice } from '../move/MoveNotice.tsx';
import { ColleaguesRuns, HistoryNotice } from '../run/team/TeamNotices.tsx';
import { OnboardingReminder } from '../start/OnboardingReminder.tsx';
import { MemberInspector } from '../topology/inspector/MemberInspector.tsx';
import { isSingleHostFleet } from '../topology/node-facts.ts';
import { NodeInspector } from '../topology/inspector/NodeInspector.tsx';
import { useChosenServer } from '../topology/use-chosen-server.ts';
import { useTopologyAnimations } from '../topology/use-moves.ts';
import { FleetEventList } from './FleetEventList.tsx';
import { FleetQuickActions } from './FleetQuickActions.tsx';
import { MongoOverviewPanel } from './panels/MongoOverviewPanel.tsx';
import { BackupOverviewPanel } from './panels/BackupOverviewPanel.tsx';
import { RedisOverviewPanel } from './panels/RedisOverviewPanel.tsx';
import { ProblemList } from './ProblemList.tsx';
import en from './en.json';
import styles from './FleetScreen.module.css';
import { isRevertibleLoss } from '../../../shared/model/health.ts';

export function FleetScreen() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const { data: fleet, status, error, sinceMs } = useFleet((stream) => stream);
  if (error && !fleet)
    return <ErrorState error={error} onRetry={() => streamStore('fleet.watch', { profileId }).retry()} />;
  const isStale = fleet !== undefined && status !== 'live';
  return (
    <div className={styles.screen}>
      <header className="row flex-wrap gap-x-12 gap-y-8 min-h-32">
        <h1 className="text-title font-title">{t('title')}</h1>
        <p className="flex-[1_1_160px] text-muted">
          {fleet ? <Summary fleet={fleet} staleSinceMs={isStale ? sinceMs : null} /> : t('reading')}
        </p>
        <div className={styles.reminder}>
          <OnboardingReminder />
        </div>
        {fleet && <FleetQuickActions fleet={fleet} />}
      </header>
      <div className={styles.loss}>
        <RecentDataLossNotice />
      </div>
      {fleet && (
        <ProblemList
          groups={groupProblemsByCause(fleet.problems).filter(({ problem }) => !isRevertibleLoss(problem))}
        />
      )}
      <MoveNotice />
      <ColleaguesRuns profileId={profileId} />
      <HistoryNotice profileId={profileId} needsTeam />
      <PendingApprovals profileId={profileId} most={3} />
      {fleet ? (
        <Board key={profileId} fleet={fleet} isStale={isStale} />
      ) : (
        <Panel fill>
          <Skeleton lines={6} height={40} />
        </Panel>
      )}
    </div>
  );
}

interface SummaryProps {
  readonly fleet: FleetState;
  /** When the last figures arrived, where they are old; null while they are live. */
  readonly staleSinceMs: number | null;
}

/** How many things are wrong. That all else is well is left to the panels. */
function Summary({ fleet, staleSinceMs }: SummaryProps) {
  const t = useWords(en);
  const say = useViewWords();
  const nowMs = useNow();
  if (staleSinceMs !== null) return t('stale', { age: roundedAge(nowMs - staleSinceMs) });
  const sentences = fleetSummary(fleet).filter(({ key }) => key !== 'fleet.restWell');
  const { unreadEvents = 0 } = fleet;
  return (
    <>
      <span data-all-well={sentences[0]?.key === 'fleet.allWell' || undefined}>{sentences.map(say).join(' ')}</span>{' '}
      {unreadEvents > 0 && (
        <a className="text-attention hover:underline" href={href('backups')}>
          {t('unreadEvents', { events: unreadEvents })}
        </a>
      )}
    </>
  );
}

function Board({ fleet, isStale }: { readonly fleet: FleetState; readonly isStale: boolean }) {
  const board = useRef<HTMLDivElement>(null);
  useTopologyAnimations(board);
  const events = useDeferredValue(fleet.events); // the servers are drawn first
  const { node, member } = useChosenServer(fleet);
  const servers = { fleet, selected: node?.id ?? member?.key, isPortEnough: isSingleHostFleet(fleet) };
  const hasRedis = fleet.redis !== null || fleet.trouble.redis !== null;
  const hasMongo = fleet.mongo !== null || fleet.trouble.mongo !== null;
  return (
    <div ref={board} className={styles.board} data-stale={isStale || undefined}>
      <div className={styles.servers} data-both={(hasRedis && hasMongo) || undefined}>
        {hasRedis && <RedisOverviewPanel {...servers} />}
        {node && (
          <div className={styles.inspector} data-side="end">
            <NodeInspector key={node.id} node={node} fleet={fleet} />
          </div>
        )}
        {hasMongo && <MongoOverviewPanel {...servers} />}
        {member && (
          <div className={styles.inspector} data-side={hasRedis ? 'start' : 'end'}>
            <MemberInspector key={member.key} member={member} fleet={fleet} />
          </div>
        )}
      </div>
      <div className={styles.past}>
        <BackupOverviewPanel fleet={fleet} />
        <FleetEventList events={events} />
      </div>
    </div>
  );
}
