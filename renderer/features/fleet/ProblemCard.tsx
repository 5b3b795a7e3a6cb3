// One problem. Its button leads to the runbook that helps, filled in; else to the screen that shows more.

import { memo } from 'react';
import type { Problem } from '../../../shared/model/health.ts';
import { cureStepsOf, planRequestOf } from '../../../shared/views/cures.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { ButtonLink, Button } from '../../components/Button.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { Disclosure } from '../../components/Screen.tsx';
import { sayText, useWords } from '../../words/words.ts';
import { href, type Screen } from '../../route.ts';
import { useTextWithRunbookTitle } from '../../stores/runbooks-store.ts';
import { timeRangeAround, recorderHref } from '../recorder/range.ts';
import { CureSteps, RunbookOffer } from './CureSteps.tsx';
import en from './en.json';
import styles from './ProblemList.module.css';
import { call } from '../../rpc/connection.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { showErrorToast } from '../../components/toasts.ts';
import { Advice } from '../../components/advice/Advice.tsx';
import { EditConnectionButton } from '../profiles/first-store/FirstStore.tsx';
import type { ProfileSection } from '../profiles/use-chosen-profile.ts';

export interface ProblemCardProps {
  readonly problem: Problem;
  /** It does not stand any more; only its place is kept. */
  readonly isOver: boolean;
  /** Its system has other problems, one of which may be the same fault under a new title. */
  readonly hasOthers: boolean;
  /** The first that a runbook helps with has the accent. */
  readonly isFirst: boolean;
  /** Names the others that share this row. Empty if there are none. */
  readonly alike: string;
  readonly effects: readonly Problem[];
}

const MOST_OPEN_EFFECTS = 3;

export const ProblemCard = memo(function ProblemCard({
  problem,
  isOver,
  hasOthers,
  isFirst,
  alike,
  effects,
}: ProblemCardProps) {
  const t = useWords(en);
  const { health, title, sinceMs, runbook, runId, cure, clues = [] } = problem;
  const cause = useTextWithRunbookTitle(problem.cause);
  const steps = cureStepsOf(problem);
  if (isOver) {
    const now = hasOthers ? 'unknown' : 'healthy';
    return (
      <li className={styles.problem} data-health={now}>
        <HealthIcon health={now} />
        <div className={styles.words}>
          <p className={`${styles.title} line-through`}>{sayText(title)}</p>{' '}
          <p className={styles.cause}>{t(hasOthers ? 'problemChanged' : 'problemOver')}</p>
        </div>
      </li>
    );
  }
  return (
    <li className={styles.problem} data-health={health}>
      <HealthIcon health={health} />
      <div className={styles.words}>
        <p className={styles.title}>{sayText(title)}</p> {alike && <p className={styles.title}>{alike}</p>}{' '}
        <p className={styles.cause}>
          <Advice>{[cause, ...clues].map((words) => sayText(words)).join(' ')}</Advice>
        </p>
        <ProblemEffects effects={effects} />
      </div>
      <a
        className={`${styles.since} hover:underline`}
        href={recorderHref(timeRangeAround(sinceMs))}
        title={t('lookBack')}
      >
        <RelativeTime atMs={sinceMs} lasting />
      </a>
      {runId !== undefined ? (
        <ButtonLink href={href('runs', runId)}>{t('events.run')}</ButtonLink>
      ) : problem.isDismissible ? (
        <DismissButton problem={problem} />
      ) : runbook && !cure ? (
        <RunbookOffer runbook={steps[0]!.runbook!} request={planRequestOf(steps[0]!, 0)} isFirst={isFirst} />
      ) : (
        <ShowLink problem={problem} />
      )}
      {cure && <CureSteps steps={steps} isFirst={isFirst} />}
    </li>
  );
});

export function ProblemEffects({ effects }: { readonly effects: readonly Problem[] }) {
  if (effects.length === 0) return null;
  return (
    <Disclosure
      summary={sayText({ key: 'diagnosis.effects', values: { count: effects.length } })}
      isOpen={effects.length <= MOST_OPEN_EFFECTS}
    >
      {effects.map((effect) => (
        <Effect key={effect.id} effect={effect} />
      ))}
    </Disclosure>
  );
}

function Effect({ effect: { health, title, cause, mayCoincide } }: { readonly effect: Problem }) {
  const details = useTextWithRunbookTitle(cause);
  return (
    <>
      <p className="row gap-6 small">
        <HealthIcon health={health} /> {sayText(title)}
      </p>
      {mayCoincide && <p className="small ps-18">{sayText(details)}</p>}
    </>
  );
}

export function dismissProblem(profileId: string, problemId: string): void {
  call('fleet.dismiss', { profileId, problemId }).catch(showErrorToast);
}

function DismissButton({ problem }: { readonly problem: Problem }) {
  const t = useWords(en);
  const profileId = useShownProfileId();
  return (
    <Button onPress={() => dismissProblem(profileId, problem.id)}>
      {t(problem.subject.server ? 'forgetServer' : 'dismiss')}
    </Button>
  );
}

function ShowLink({ problem }: { readonly problem: Problem }) {
  const t = useWords(en);
  const section = CONNECTION_SECTIONS[problem.kind];
  return (
    <span className="row gap-8">
      {section && <EditConnectionButton opens={section} />}
      <ButtonLink href={placeOf(problem)}>{t('show')}</ButtonLink>
    </span>
  );
}

/** Problems that a wrong address, password or folder in the connection can cause. */
const CONNECTION_SECTIONS: Readonly<Partial<Record<Problem['kind'], ProfileSection>>> = {
  'redis.unreachable': 'redis',
  'mongo.unreachable': 'mongo',
  'backup.unreachable': 'stores',
};

/** Where more can be seen of a problem no runbook helps with. */
function placeOf(problem: Problem): string {
  if (problem.kind.startsWith('move.')) return href('move');
  if (problem.area === 'operations') return href('schedules', problem.subject.id);
  return href(screenOf(problem));
}

const SCREENS: Readonly<Partial<Record<Problem['kind'], Screen>>> = {
  'redis.lag': 'lag',
  'mongo.lag': 'lag',
  'redis.link-down': 'lag',
  'redis.hit-ratio': 'cache',
  'redis.memory': 'cache',
  'redis.evictions': 'cache',
  'redis.no-max-memory': 'cache',
  'redis.slots-open': 'slots',
  'redis.slots-unowned': 'slots',
  'redis.heavy-shard': 'slots',
  'redis.hot-shard': 'slots',
};

const screenOf = ({ area, kind }: Problem): Screen => (area === 'backup' ? 'backups' : (SCREENS[kind] ?? 'topology'));
