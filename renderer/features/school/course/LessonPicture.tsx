// A picture of a lesson, as the shared layout has placed it. It scales with the text around it.

import type { LessonDrawing, LessonPictureSpec, LessonPictureTone } from '../../../../shared/model/school/lesson.ts';
import {
  layOutLessonPicture,
  layOutSlidePicture,
  PICTURE_FONT_SIZE,
  LESSON_PICTURE_WIDTH,
  type LessonPictureShape,
} from '../../../../shared/model/school/picture-layout.ts';
import type { Wording } from '../../../../shared/text.ts';
import { Markdown } from '../../../components/Markdown.tsx';
import { useUi } from '../../../stores/ui-store.ts';

const COLOURS: Readonly<Record<LessonPictureTone, string>> = {
  good: 'var(--healthy)',
  bad: 'var(--critical)',
  warn: 'var(--attention)',
  muted: 'var(--line-strong)',
};

export function LessonPicture({ picture }: { readonly picture: LessonPictureSpec }) {
  const language = useUi((state) => state.language);
  const { height, marks } = layOutLessonPicture(picture, language);
  return (
    <figure className="stack items-center gap-[0.6em] m-0 p-[0.9em] border border-line rounded-small bg-background">
      <svg className="w-full max-w-[44em] h-auto overflow-visible" viewBox={`0 0 ${LESSON_PICTURE_WIDTH} ${height}`}>
        {marks.map((mark, index) => (
          <Drawn key={index} mark={mark} />
        ))}
      </svg>
      <figcaption className="text-[0.9em] text-center text-muted">
        <Markdown>{picture.caption[language]}</Markdown>
      </figcaption>
    </figure>
  );
}

/** As large as its frame allows. */
export function SlidePicture({ picture }: { readonly picture: LessonDrawing & { readonly caption?: Wording } }) {
  const language = useUi((state) => state.language);
  const { height, marks } = layOutSlidePicture(picture, language);
  return (
    <figure className="stack items-center justify-center gap-[0.5em] h-full m-0">
      <svg className="w-full min-h-0 overflow-visible" viewBox={`0 0 ${LESSON_PICTURE_WIDTH} ${height}`}>
        {marks.map((mark, index) => (
          <Drawn key={index} mark={mark} />
        ))}
      </svg>
      {picture.caption && (
        <figcaption className="text-[0.72em] text-center text-muted">
          <Markdown>{picture.caption[language]}</Markdown>
        </figcaption>
      )}
    </figure>
  );
}

function Drawn({ mark }: { readonly mark: LessonPictureShape }) {
  const colour = mark.tone && COLOURS[mark.tone];
  if (mark.type === 'box') {
    const { x, top, width, height } = mark;
    // The colour of a muted line is too faint for an area on a projector.
    const stroke = mark.tone === 'muted' ? 'var(--muted)' : (colour ?? 'var(--information)');
    const fill = `color-mix(in srgb, ${stroke} 14%, var(--panel))`;
    return <rect x={x - width / 2} y={top} width={width} height={height} rx={5} style={{ stroke, fill }} />;
  }
  if (mark.type === 'line') {
    const ink = colour ?? 'var(--muted)';
    return (
      <>
        <path
          d={`M${mark.from} L${mark.to}`}
          stroke={ink}
          strokeWidth={1.3}
          strokeDasharray={mark.isDashed ? '5 4' : undefined}
        />
        <polygon points={mark.head.join(' ')} fill={ink} />
      </>
    );
  }
  return (
    <text
      x={mark.x}
      y={mark.y}
      fontSize={PICTURE_FONT_SIZE}
      direction={mark.direction}
      textAnchor="middle"
      dominantBaseline="central"
      fill="var(--text)"
      stroke={mark.isBacked ? 'var(--background)' : undefined}
      strokeWidth={7}
      strokeLinejoin="round"
      paintOrder="stroke"
    >
      {mark.text}
    </text>
  );
}
