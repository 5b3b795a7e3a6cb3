// One slide: a title, one idea in a few words, and a figure in all the room that is left.

import { useLayoutEffect, useRef, useState, type ReactNode } from 'react';
import type { CourseSession } from '../../../../shared/model/school/course.ts';
import type { SlideFigure } from '../../../../shared/model/school/lesson.ts';
import type { PresentedSlide } from '../../../../shared/model/school/presentation.ts';
import { Button } from '../../../components/Button.tsx';
import { Markdown } from '../../../components/Markdown.tsx';
import { Scrollable } from '../../../components/Screen.tsx';
import { sayWording, useWords } from '../../../words/words.ts';
import { LabSlideDrawing } from '../diagram/LabSlideDrawing.tsx';
import en from './en.json';
import { LessonExample } from './LessonExample.tsx';
import { SlidePicture } from './LessonPicture.tsx';
import { layOutLessonPicture } from '../../../../shared/model/school/picture-layout.ts';

export interface CourseSlideProps {
  readonly session: CourseSession;
  readonly slide: PresentedSlide;
  readonly heading: string;
}

const SLIDE = 'h-full px-[3vw] py-[2.4vh] text-[clamp(16px,min(1.85vw,3.3vh),44px)] leading-[1.4]';
/** A higher picture is larger beside the words than under them. */
const TALL_PICTURE = 260;

export function CourseSlide({ session, slide, heading }: CourseSlideProps) {
  if (slide.kind === 'review') return <ReviewSlide heading={heading} slide={slide} />;
  const figure: SlideFigure = slide.kind === 'goal' ? { lab: 'platform' } : slide.figure;
  const isBeside =
    'lab' in figure
      ? figure.lab === 'platform'
      : 'picture' in figure && layOutLessonPicture(figure.picture, 'en').height > TALL_PICTURE;
  return (
    <div
      className={`${SLIDE} grid ${isBeside ? 'grid-cols-[minmax(0,1fr)_minmax(0,2fr)] grid-rows-1 gap-[3vw]' : 'grid-cols-1 grid-rows-[auto_minmax(0,1fr)] gap-[0.6em]'}`}
    >
      <div className={`stack justify-center ${isBeside ? 'gap-[0.7em]' : 'gap-[0.2em]'}`}>
        <h3 className="text-[1.45em] font-title leading-[1.25]">{heading}</h3>
        {slide.say && <Markdown>{sayWording(slide.say)}</Markdown>}
      </div>
      {'picture' in figure ? (
        <SlidePicture picture={figure.picture} />
      ) : (
        <Fitted label={heading}>
          {'example' in figure ? (
            <LessonExample session={session.session} example={figure.example} isPresented />
          ) : (
            <LabSlideDrawing
              session={session}
              view={figure.lab}
              lights={session.sections[slide.section - 1]?.lights ?? []}
            />
          )}
        </Fitted>
      )}
    </div>
  );
}

function ReviewSlide({
  heading,
  slide,
}: {
  readonly heading: string;
  readonly slide: PresentedSlide & { readonly kind: 'review' };
}) {
  const t = useWords(en);
  const [isAnswered, setAnswered] = useState(false);
  return (
    <div className={`${SLIDE} stack items-center justify-center gap-[1em] text-center`}>
      <h3 className="font-semibold text-muted">{heading}</h3>
      <div className="max-w-[28em] text-[1.8em] font-title leading-[1.3]">
        <Markdown>{sayWording(slide.say)}</Markdown>
      </div>
      <Button aria-expanded={isAnswered} onPress={() => setAnswered(!isAnswered)}>
        {t('review.answer')}
      </Button>
      <div className={`max-w-[40em] text-[1.15em] ${isAnswered ? '' : 'invisible'}`}>
        <Markdown>{sayWording(slide.notes)}</Markdown>
      </div>
    </div>
  );
}

/** Below the least, a class could not read it, and the frame scrolls instead. The most is for a frame of 1,000 pixels. */
const ZOOM = { least: 0.9, most: 1.6, steps: 6 };

const isUnderWay = ({ playState, effect }: Animation): boolean =>
  playState === 'running' && effect?.getTiming().iterations !== Infinity;

/** Enlarges what is made of text and boxes until it fills the frame, and again when either changes. */
function Fitted({ label, children }: { readonly label: string; readonly children: ReactNode }) {
  const frame = useRef<HTMLDivElement>(null);
  const content = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const [outer, inner] = [frame.current!, content.current!];
    let request = 0;
    const fit = (): void => {
      // A card that glides to its place reaches beyond the frame at every size.
      if (inner.getAnimations({ subtree: true }).some(isUnderWay)) {
        request = requestAnimationFrame(fit);
        return;
      }
      let [fits, exceeds] = [ZOOM.least, Math.max(ZOOM.most, (ZOOM.most * outer.offsetWidth) / 1000)];
      for (let step = 0; step < ZOOM.steps; step += 1) {
        const tried = (fits + exceeds) / 2;
        inner.style.zoom = String(tried);
        if (outer.scrollHeight > outer.clientHeight || outer.scrollWidth > outer.clientWidth) exceeds = tried;
        else fits = tried;
      }
      inner.style.zoom = String(fits);
    };
    fit();
    // In the next frame: a change of size within the observer's own call is reported as an error.
    const observer = new ResizeObserver(() => {
      cancelAnimationFrame(request);
      request = requestAnimationFrame(fit);
    });
    observer.observe(outer);
    observer.observe(inner);
    return () => {
      observer.disconnect();
      cancelAnimationFrame(request);
    };
  }, []);
  return (
    <Scrollable frame={frame} label={label} className="@container/figure stack min-h-0 overflow-auto">
      <div ref={content} className="flex-none my-auto p-2 text-[15px]">
        {children}
      </div>
    </Scrollable>
  );
}
