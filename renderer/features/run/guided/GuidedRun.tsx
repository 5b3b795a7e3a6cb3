// A run one step at a time: the step that counts now, big, with everything there is to know about it; all the others at the side,
// each of them readable at any time. Who reads an earlier step is not torn away when the run goes on.

import { useEffect, useRef, useState } from 'react';
import { Button as AriaButton } from 'react-aria-components';
import type { RunbookInfo, RunState } from '../../../../shared/model/run.ts';
import { Button } from '../../../components/Button.tsx';
import { sayText, useWords } from '../../../words/words.ts';
import type { RunNoteDrafts } from '../notes/RunNotes.tsx';
import { groupStepsByPhase, currentStepRow, stepDisplayStatus, type StepRow } from '../step-rows.ts';
import { manualStepAnswerLabel } from './answer-label.ts';
import { Panel } from '../../../components/Screen.tsx';
import { StepStatusIcon } from '../../../components/RunbookStepRow.tsx';
import { formatLocalisedDuration } from '../../../words/format.ts';
import { GuidedStep } from './GuidedStep.tsx';
import en from './en.json';
import runEn from '../en.json';

export interface GuidedRunProps {
  readonly state: RunState;
  readonly rows: readonly StepRow[];
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly drafts: RunNoteDrafts;
  readonly nowMs: number;
}

export function GuidedRun({ state, rows, texts, drafts, nowMs }: GuidedRunProps) {
  const t = useWords(en);
  const [readId, setReadId] = useState<string | null>(null);
  const current = currentStepRow(rows);
  const read = rows.find((row) => row.id === readId);
  const shown = read ?? current;
  const card = useRef<HTMLDivElement>(null);
  useFocusOnStep(card, shown?.id);
  if (shown === undefined) return null;
  return (
    <div className="grid grid-cols-[minmax(230px,300px)_minmax(0,1fr)] gap-14 items-start @max-[900px]/screen:grid-cols-[220px_minmax(0,1fr)] @max-[760px]/screen:grid-cols-1">
      <StepRail
        rows={rows}
        shownId={shown.id}
        currentId={current?.id}
        texts={texts}
        onShow={(id) => setReadId(id === current?.id ? null : id)}
      />
      <div ref={card} className="stack gap-14 min-w-0 @max-[760px]/screen:order-first">
        {current !== undefined && shown.id !== current.id && (
          <div className="row justify-between gap-12 px-16 py-8 border border-line rounded-panel bg-raised text-muted">
            <span>{t('elsewhere', { position: current.position, step: sayText(current.title, texts) })}</span>
            <Button onPress={() => setReadId(null)}>{t('toCurrent')}</Button>
          </div>
        )}
        <GuidedStep key={shown.id} state={state} row={shown} rows={rows} texts={texts} drafts={drafts} nowMs={nowMs} />
      </div>
    </div>
  );
}

/** Another step: readers of the screen hear its title, and the keys of its answers work at once. Typing is not interrupted. */
function useFocusOnStep(card: React.RefObject<HTMLDivElement | null>, shownId: string | undefined): void {
  const lastId = useRef(shownId);
  useEffect(() => {
    if (lastId.current === shownId) return;
    lastId.current = shownId;
    const { activeElement } = document;
    const isTyping =
      activeElement?.matches('input, textarea') === true && card.current?.contains(activeElement) !== true;
    if (!isTyping) card.current?.querySelector<HTMLElement>('h2')?.focus({ preventScroll: true });
    card.current?.closest('main')?.scrollTo({ top: 0 });
  }, [card, shownId]);
}

export interface StepSidebarProps {
  readonly rows: readonly StepRow[];
  readonly shownId: string;
  readonly currentId: string | undefined;
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly onShow: (stepId: string) => void;
}

/** All steps of a run at the side, under their phases: which are done and how they were answered, where it is, what comes. */
function StepRail({ rows, shownId, currentId, texts, onShow }: StepSidebarProps) {
  const t = useWords(en);
  const list = useRef<HTMLElement>(null);
  useEffect(() => {
    if (currentId === undefined) return;
    list.current?.querySelector('[aria-current="step"]')?.scrollIntoView({ block: 'nearest' });
  }, [currentId]);
  const done = rows.filter((row) => row.status === 'done').length;
  return (
    <Panel
      title={t('steps')}
      aside={t('doneOf', { done, total: rows.length })}
      flush
      className="sticky top-0 max-h-[calc(100cqh-40px)] @max-[760px]/screen:static @max-[760px]/screen:max-h-none"
    >
      <nav ref={list} className="overflow-auto pb-8" aria-label={t('steps')}>
        {groupStepsByPhase(rows).map(({ phase, rows: own }, index) => (
          <section key={index}>
            {phase !== null && <h3 className="small px-16 pt-10 pb-4 font-semibold">{sayText(phase, texts)}</h3>}
            <ol>
              {own.map((row) => (
                <li key={row.id} aria-current={row.id === currentId ? 'step' : undefined}>
                  <AriaButton
                    className={`flex items-start gap-10 w-full px-16 py-7 border-0 border-s-3 text-start cursor-pointer transition-colors -outline-offset-2 data-hovered:bg-hover [&>svg]:size-18 ${row.id === shownId ? 'bg-raised' : 'bg-transparent'} ${row.id === currentId ? 'border-information' : 'border-transparent'}`}
                    aria-pressed={row.id === shownId}
                    onPress={() => onShow(row.id)}
                  >
                    <StepStatusIcon sign={stepDisplayStatus(row)} />
                    <span className="stack min-w-0 wrap-anywhere">
                      <span className={row.id === currentId ? 'font-semibold' : row.wasReached ? '' : 'text-muted'}>
                        {row.position}. {sayText(row.title, texts)}
                      </span>
                      <StepSays row={row} texts={texts} />
                    </span>
                  </AriaButton>
                </li>
              ))}
            </ol>
          </section>
        ))}
      </nav>
    </Panel>
  );
}

/** The answer where there is one, else the state in a word and how long it took. */
function StepSays({ row, texts }: { readonly row: StepRow; readonly texts: StepSidebarProps['texts'] }) {
  const t = useWords(runEn);
  if (!row.wasReached) return <span className="sr-only">{t('step.pending')}</span>;
  const answer = manualStepAnswerLabel(row, texts);
  const took = row.tookMs === null || row.status === 'running' ? null : formatLocalisedDuration(row.tookMs);
  return (
    <span className="small">
      {[answer ?? t(`step.${stepDisplayStatus(row)}`), took].filter(Boolean).join(' · ')}
      {row.answer !== null && row.answer.note !== '' && <span className="block italic">“{row.answer.note}”</span>}
    </span>
  );
}
