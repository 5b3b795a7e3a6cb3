// The board: one sentence, what is wrong first, then Redis, MongoDB and backups in one health grammar, then what happened.

import type { FleetState } from '../../../shared/model/fleet.ts';
import { ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { ErrorState } from '../../components/States.tsx';
import { problemsInOrder } from '../../../shared/texts/problem-order.ts';
import { roundedAge } from '../../../shared/text.ts';
import { fleetSummary } from '../../../shared/views/fleet.ts';
import { useWords } from '../../words/words.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { useNow } from '../../stores/now-store.ts';
import { streamStore } from '../../stores/use-stream.ts';
import { useViewWords } from '../../views/view-words.ts';
import { RecentLoss } from '../backups/timeline/RecentLoss.tsx';
import { StartReminder } from '../start/StartReminder.tsx';
import { AreaSkeleton } from './AreaCard.tsx';
import { BackupCard } from './BackupCard.tsx';
import { EventList } from './EventList.tsx';
import { ProblemList } from './ProblemList.tsx';
import { ServerCard } from './ServerCard.tsx';
import en from './en.json';
import styles from './FleetScreen.module.css';

export function FleetScreen() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const { data: fleet, status, error, sinceMs } = useFleet((stream) => stream);
  if (error && !fleet) {
    return (
      <ScreenBody>
        <ErrorState error={error} onRetry={() => streamStore('fleet.watch', { profileId }).retry()} />
      </ScreenBody>
    );
  }
  const problems = fleet && problemsInOrder(fleet.problems);
  const isStale = fleet !== undefined && status !== 'live';
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('title')}
        subtitle={fleet ? <Summary fleet={fleet} staleSinceMs={isStale ? sinceMs : null} /> : t('reading')}
        actions={<StartReminder />}
      />
      <RecentLoss />
      <div className={styles.board} data-stale={isStale || undefined}>
        <div className={styles.news}>
          <ProblemList problems={problems} />
          <EventList events={fleet?.events} />
        </div>
        <div className={styles.cards}>{fleet ? <Cards fleet={fleet} /> : <Skeletons />}</div>
      </div>
    </ScreenBody>
  );
}

interface SummaryProps {
  readonly fleet: FleetState;
  /** When the last figures arrived, where they are old; null while they are live. */
  readonly staleSinceMs: number | null;
}

/** The state of everything in a few sentences. */
function Summary({ fleet, staleSinceMs }: SummaryProps) {
  const t = useWords(en);
  const say = useViewWords();
  const nowMs = useNow();
  const stale = staleSinceMs === null ? [] : [t('stale', { age: roundedAge(nowMs - staleSinceMs) })];
  return [...stale, ...fleetSummary(fleet).map(say)].join(' ');
}

function Cards({ fleet }: { readonly fleet: FleetState }) {
  return (
    <>
      <ServerCard fleet={fleet} kind="redis" />
      <ServerCard fleet={fleet} kind="mongo" />
      <BackupCard fleet={fleet} />
    </>
  );
}

function Skeletons() {
  return (
    <>
      <AreaSkeleton name="area.redisCluster" />
      <AreaSkeleton name="area.mongo" />
      <AreaSkeleton name="area.backup" />
    </>
  );
}
