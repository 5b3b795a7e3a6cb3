// The phases of a move, its figures, and how far each database is.

import { SYSTEM_LABELS, type MovePhase, type MoveStatus } from '../../../shared/model/move.ts';
import { HealthIcon } from '../../components/Health.tsx';
import { MetricTile } from '../../components/MetricTile.tsx';
import { ProgressIndicator } from '../../components/ProgressIndicator.tsx';
import { StepStatusIcon } from '../../components/RunbookStepRow.tsx';
import { Panel } from '../../components/Screen.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { durationValueAndUnit, formatNumber } from '../../words/format.ts';
import { sayWording, useWords } from '../../words/words.ts';
import en from './en.json';

const STEPS = ['copying', 'verifying', 'following', 'switching', 'wayBack'] as const;

function stepOf({ phase, active }: MoveStatus): (typeof STEPS)[number] {
  const own: Exclude<MovePhase, 'preparing'> = phase === 'preparing' ? 'copying' : phase;
  return active === 'new' && own !== 'switching' ? 'wayBack' : own;
}

const duration = (ms: number | null | undefined) => (ms == null ? null : durationValueAndUnit(ms));

export function MovePhases({ move }: { readonly move: MoveStatus }) {
  const t = useWords(en);
  const now = STEPS.indexOf(stepOf(move));
  return (
    <Panel className="flex-row! flex-wrap items-center justify-between gap-16">
      <ol className="flex flex-wrap gap-x-28 gap-y-8" aria-label={t('phases')}>
        {STEPS.map((step, place) => (
          <li
            key={step}
            className="row gap-8 text-muted aria-[current]:text-text aria-[current]:font-semibold"
            aria-current={place === now ? 'step' : undefined}
          >
            <StepStatusIcon sign={place < now ? 'done' : place === now ? 'running' : 'pending'} />
            {t(`step.${step}`)}
          </li>
        ))}
      </ol>
      <div className="flex flex-wrap gap-x-40 gap-y-12">
        <MetricTile
          parts={duration(move.isFollowed ? move.pauseMs : null)}
          label={t(`figure.pause.${move.active}`)}
          reason={t('figure.unknown')}
        />
        {move.lastSwitch && <MetricTile parts={duration(move.lastSwitch.pauseMs)} label={t('figure.lastPause')} />}
      </div>
    </Panel>
  );
}

export function MoveDatabases({ move }: { readonly move: MoveStatus }) {
  return (
    <div className="grid gap-14 grid-cols-[repeat(auto-fit,minmax(min(340px,100%),1fr))]">
      {move.systems.map((progress) => (
        <Database key={progress.system} progress={progress} isFollowed={move.isFollowed} />
      ))}
    </div>
  );
}

interface DatabaseProps {
  readonly progress: MoveStatus['systems'][number];
  /** Otherwise its figures and obstacles are old. */
  readonly isFollowed: boolean;
}

function Database({ progress, isFollowed }: DatabaseProps) {
  const t = useWords(en);
  const { system, phase, done, total, waiting, lagMs, obstacles, crossSlot, error } = progress;
  const unit = system === 'redis' ? 'keys' : 'documents';
  const state = t(isFollowed && !error && obstacles.length === 0 ? `state.${phase}` : 'state.paused');
  const notes = [...(isFollowed ? obstacles.map(sayWording) : []), ...(crossSlot ? [t('crossSlot', crossSlot)] : [])];
  return (
    <Panel title={SYSTEM_LABELS[system]} aside={state}>
      <div className="stack gap-12">
        {phase === 'following' ? (
          <div className="flex flex-wrap gap-x-40 gap-y-12">
            <MetricTile
              parts={duration(isFollowed ? lagMs : null)}
              label={t('figure.lag')}
              reason={t('figure.unknown')}
            />
            <MetricTile
              parts={isFollowed ? { value: formatNumber(waiting, 0), unit: '' } : null}
              label={t(`figure.waiting.${unit}`)}
              reason={t('figure.unknown')}
            />
          </div>
        ) : (
          <ProgressIndicator
            label={state}
            progress={{ done, total: Math.max(done, total), unit, perSecond: null, remainingMs: null, detail: null }}
          />
        )}
        {notes.map((note) => (
          <p key={note} className="flex gap-8 wrap-anywhere [&>svg]:mt-4">
            <HealthIcon health="attention" />
            {note}
          </p>
        ))}
        {isFollowed && error && <ErrorNote error={error} />}
      </div>
    </Panel>
  );
}
