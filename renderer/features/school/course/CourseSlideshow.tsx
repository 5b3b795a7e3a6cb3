// A session for a projector: large type, one section at a time, led by the keyboard. The notes begin hidden, since the room sees this
// screen too.

import { useEffect, useEffectEvent, useRef, useState } from 'react';
import { Dialog, Heading, Modal } from 'react-aria-components';
import type { CourseSession } from '../../../../shared/model/school/course.ts';
import { Button } from '../../../components/Button.tsx';
import { Markdown } from '../../../components/Markdown.tsx';
import { ProgressBar } from '../../../components/ProgressIndicator.tsx';
import { Scrollable } from '../../../components/Screen.tsx';
import { useNow } from '../../../stores/now-store.ts';
import { useUi } from '../../../stores/ui-store.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { LabDiagram } from '../diagram/LabDiagram.tsx';
import { Stopwatch } from '../Stopwatch.tsx';
import { courseSessionHref } from './addresses.ts';
import en from './en.json';
import { LessonSectionBody } from './LessonSectionBody.tsx';

const MINUTE_MS = 60_000;

export interface CourseSlideshowProps {
  readonly session: CourseSession;
  /** 0 is the goal; the sections follow, then the review. */
  readonly first: number;
  readonly onClose: () => void;
}

export function CourseSlideshow({ session, first, onClose }: CourseSlideshowProps) {
  const t = useWords(en);
  const { sections, review } = session;
  const last = sections.length + 1;
  const [began] = useState(first);
  const [slide, setSlide] = useState(first);
  const [hasNotes, setNotes] = useState(false);
  const timer = useTimer();
  const section = sections[slide - 1];
  const move = (by: number): void => {
    const next = Math.min(last, Math.max(0, slide + by));
    setSlide(next);
    // The page behind follows: who leaves to show something in the lab comes back to the same section.
    if (sections[next - 1]) window.location.replace(courseSessionHref(session.session, 'text', next));
  };
  const frame = useRef<HTMLDivElement>(null);
  /** A remote control has only these two keys, so they show the rest of a long section before they turn the page. */
  const page = (by: number): void => {
    const view = frame.current!;
    const before = view.scrollTop;
    view.scrollBy({ top: by * view.clientHeight * 0.8, behavior: 'instant' });
    if (view.scrollTop === before) move(by);
  };
  useKeys({ move, page, notes: () => setNotes(!hasNotes), timer: timer.toggle });

  const title = t('session', { session: session.session, title: session.title });
  // Where the talk should be when this section ends, counted from where it began.
  const dueMs = sections.slice(Math.max(0, began - 1), slide).reduce((sum, one) => sum + one.minutes * MINUTE_MS, 0);
  const heading = section ? sayWording(section.title) : t(slide === 0 ? 'goal' : 'stage.review');
  const questions = review.map(({ ask }, index) => `${index + 1}. ${sayWording(ask)}`).join('\n');
  const answers = review.map(({ answer }, index) => `${index + 1}. ${sayWording(answer)}`).join('\n');
  return (
    <Modal isOpen onOpenChange={onClose} className="fixed inset-0 z-40 bg-background">
      <Dialog className="stack h-full focus-visible:outline-none">
        <header className="row flex-wrap gap-x-16 gap-y-6 px-28 py-12">
          <Heading slot="title" className="flex-1 text-[15px] font-semibold text-muted">
            {title}
          </Heading>
          <TalkClock timer={timer} dueMs={dueMs} />
          <Button onPress={timer.toggle} aria-keyshortcuts="T">
            {t(timer.sinceMs === null ? 'timer.resume' : 'timer.pause')}
          </Button>
          <Button onPress={() => setNotes(!hasNotes)} aria-keyshortcuts="N">
            {t(hasNotes ? 'notes.hide' : 'notes.show')}
          </Button>
          <Button onPress={onClose}>{t('present.end')}</Button>
        </header>
        <ProgressBar share={slide / last} label={t('sections')} />
        <Scrollable key={slide} frame={frame} label={heading} className="flex-1 min-h-0 overflow-auto">
          <div className="grid grid-cols-[minmax(0,1fr)_minmax(410px,34%)] items-start gap-[3vw] px-28 py-[3vh] max-small:grid-cols-1">
            <div className="stack gap-[0.7em] text-[clamp(17px,1.55vw,34px)] leading-[1.5] [&>div]:gap-[0.6em]! [&_ol]:ps-[1.4em]!">
              <h3 className="text-[1.5em] font-title leading-[1.25]">{heading}</h3>
              {section ? (
                <LessonSectionBody session={session.session} section={section} isPresented />
              ) : (
                <Markdown>{slide === last ? questions : sayWording(session.goal)}</Markdown>
              )}
            </div>
            <div className="sticky top-0 min-[1400px]:[zoom:1.1] min-[1800px]:[zoom:1.4]">
              <LabDiagram session={session} lights={section?.lights ?? []} />
            </div>
          </div>
        </Scrollable>
        {hasNotes && (
          <section className="px-28 py-12 border-t border-line bg-raised text-[15px]" aria-label={t('notes')}>
            <Markdown>{section ? sayWording(section.notes) : slide === 0 ? t('notes.goal') : answers}</Markdown>
          </section>
        )}
        <footer className="row gap-10 px-28 py-10 border-t border-line">
          <p className="small flex-1">{t('present.keys')}</p>
          <output className="text-muted">
            {t('slide', { slide: slide + 1, all: last + 1 })}
            <span className="sr-only"> {heading}</span>
          </output>
          <Button isPending={slide === 0} onPress={() => move(-1)}>
            {t('back')}
          </Button>
          <Button kind="primary" isPending={slide === last} onPress={() => move(1)}>
            {t('forward')}
          </Button>
        </footer>
      </Dialog>
    </Modal>
  );
}

interface Timer {
  readonly usedMs: number;
  /** Null while it stands. */
  readonly sinceMs: number | null;
  toggle(): void;
}

function useTimer(): Timer {
  const [time, setTime] = useState<Omit<Timer, 'toggle'>>(() => ({ usedMs: 0, sinceMs: Date.now() }));
  const { usedMs, sinceMs } = time;
  const toggle = (): void =>
    setTime(
      sinceMs === null ? { usedMs, sinceMs: Date.now() } : { usedMs: usedMs + Date.now() - sinceMs, sinceMs: null },
    );
  return { ...time, toggle };
}

function TalkClock({ timer: { usedMs, sinceMs }, dueMs }: { readonly timer: Timer; readonly dueMs: number }) {
  const nowMs = useNow();
  return <Stopwatch usedMs={usedMs + (sinceMs === null ? 0 : Math.max(0, nowMs - sinceMs))} allowedMs={dueMs} />;
}

/** By the place of a key, not by its letter: an Arabic keyboard has no N. Remote controls send PageDown and PageUp. */
function useKeys(act: { move(by: number): void; page(by: number): void; notes(): void; timer(): void }): void {
  const forward = useUi((state) => (state.language === 'ar' ? -1 : 1));
  const onKeyDown = useEffectEvent((event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('[role="alertdialog"]')) return;
    if (event.code === 'ArrowRight') act.move(forward);
    else if (event.code === 'ArrowLeft') act.move(-forward);
    else if (event.code === 'PageDown') act.page(1);
    else if (event.code === 'PageUp') act.page(-1);
    else if (event.code === 'KeyN') act.notes();
    else if (event.code === 'KeyT') act.timer();
    else return;
    event.preventDefault();
  });
  useEffect(() => {
    const listener = (event: KeyboardEvent): void => onKeyDown(event);
    document.addEventListener('keydown', listener, true);
    return () => document.removeEventListener('keydown', listener, true);
  }, []);
}
