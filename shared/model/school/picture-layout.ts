// Lays out a picture of a lesson as boxes, arrows and lines of words, which the screen and the PDF then draw alike. Widths of words are
// estimated, generously, and words are centred: so no font is needed here.

import type {
  LessonPictureArrow,
  LessonPictureBar,
  LessonBoxDiagram,
  LessonPictureLabel,
  LessonDrawing,
  LessonSequenceDiagram,
  LessonPictureTone,
} from './lesson.ts';
import type { Language } from '../../text.ts';

export const LESSON_PICTURE_WIDTH = 600;
export const PICTURE_FONT_SIZE = 13;
const LINE = 18;
const PADDING = 7;
const LETTER = { latin: 7.2, arabic: 6.4 };

export type PointXY = readonly [x: number, y: number];

/** `x` is always the middle, so that a mirror only has to change that. Words that lie on a line are `backed`. */
export type LessonPictureShape = { readonly tone?: LessonPictureTone | undefined } & (
  | { readonly type: 'box'; readonly x: number; readonly top: number; readonly width: number; readonly height: number }
  | {
      readonly type: 'line';
      readonly from: PointXY;
      readonly to: PointXY;
      readonly isDashed: boolean;
      readonly head: readonly PointXY[];
    }
  | {
      readonly type: 'words';
      readonly x: number;
      readonly y: number;
      readonly text: string;
      readonly direction: 'ltr' | 'rtl';
      readonly isBacked: boolean;
    }
);

/** Each function below adds its marks from left to right, and returns the height. */
interface Sheet {
  readonly marks: LessonPictureShape[];
  /** Added to the height of each bar, and of each row of boxes. */
  readonly stretch: number;
  wrap(label: LessonPictureLabel, width: number): readonly string[];
}

interface PictureLayout {
  readonly height: number;
  readonly marks: readonly LessonPictureShape[];
}

/** The height that fills a slide at the picture's width. */
const SLIDE_HEIGHT = 190;
const MAX_STRETCH = 56;

/** A flat picture would be a strip on a slide, so its bars and boxes grow. */
export function layOutSlidePicture(picture: LessonDrawing, language: Language): PictureLayout {
  const rows = 'bars' in picture ? picture.bars.length : 'boxes' in picture ? picture.boxes.rows.length : 1;
  const spare = Math.max(0, SLIDE_HEIGHT - layOutLessonPicture(picture, language).height);
  return layOutLessonPicture(picture, language, Math.min(MAX_STRETCH, spare / rows));
}

export function layOutLessonPicture(picture: LessonDrawing, language: Language, stretch = 0): PictureLayout {
  const sheet: Sheet = {
    marks: [],
    stretch,
    wrap: ({ say }, width) => (say?.[language] ?? '').split('\n').flatMap((line) => wrapped(line, width)),
  };
  const height =
    'bars' in picture
      ? addBars(sheet, picture.bars)
      : 'boxes' in picture
        ? addBoxes(sheet, picture.boxes)
        : addSequence(sheet, picture.sequence);
  const order = ['line', 'box', 'words'];
  const marks = sheet.marks.sort((one, other) => order.indexOf(one.type) - order.indexOf(other.type));
  return { height: height + 2, marks: language === 'ar' ? marks.map(mirrored) : marks };
}

function mirrored(mark: LessonPictureShape): LessonPictureShape {
  const flip = ([x, y]: PointXY): PointXY => [LESSON_PICTURE_WIDTH - x, y];
  if (mark.type !== 'line') return { ...mark, x: LESSON_PICTURE_WIDTH - mark.x };
  return { ...mark, from: flip(mark.from), to: flip(mark.to), head: mark.head.map(flip) };
}

function widthOf(...lines: readonly string[]): number {
  const widthOfLetter = (letter: string): number =>
    /[\p{M}\p{Cf}]/u.test(letter)
      ? 0
      : /\p{Script=Arabic}/u.test(letter)
        ? LETTER.arabic
        : /[A-Z]/.test(letter)
          ? 9
          : LETTER.latin;
  return Math.max(0, ...lines.map((line) => [...line].reduce((sum, letter) => sum + widthOfLetter(letter), 0)));
}

function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  // An isolated figure stays with its unit, and the Arabic article with its Latin word.
  for (const word of text.match(/(?:\u2068.*?\u2069|ـ |[^ ])+/g) ?? []) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && widthOf(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

const heightOf = (...texts: readonly (readonly string[])[]): number =>
  Math.max(1, ...texts.map(({ length }) => length)) * LINE;

function addWords(
  { marks }: Sheet,
  lines: readonly string[],
  [x, y]: PointXY,
  tone?: LessonPictureTone,
  isBacked = false,
): void {
  const direction = /\p{Script=Arabic}/u.test(lines.join('')) ? 'rtl' : 'ltr';
  for (const [index, text] of lines.entries())
    marks.push({ type: 'words', x, y: y + (index - (lines.length - 1) / 2) * LINE, text, tone, direction, isBacked });
}

type Box = Extract<LessonPictureShape, { type: 'box' }>;

function addBox(sheet: Sheet, lines: readonly string[], place: Omit<Box, 'type'>): Box {
  const box = { ...place, type: 'box' } as const;
  sheet.marks.push(box);
  addWords(sheet, lines, [box.x, box.top + box.height / 2]);
  return box;
}

function addArrow({ marks }: Sheet, { tone, dashed = false }: LessonPictureArrow, from: PointXY, to: PointXY): void {
  const angle = Math.atan2(to[1] - from[1], to[0] - from[0]);
  const barb = (turn: number): PointXY => [to[0] - 9 * Math.cos(angle + turn), to[1] - 9 * Math.sin(angle + turn)];
  marks.push({ type: 'line', from, to, tone, isDashed: dashed, head: [to, barb(0.42), barb(-0.42)] });
}

function addSequence(sheet: Sheet, { actors, steps }: LessonSequenceDiagram): number {
  const names = Object.keys(actors);
  const column = LESSON_PICTURE_WIDTH / names.length;
  const xOf = (name: string): number => (names.indexOf(name) + 0.5) * column;
  const width = Math.min(column - 8, 170);
  const titles = Object.values(actors).map((say) => sheet.wrap({ say }, width - PADDING));
  const top = heightOf(...titles) + 2 * PADDING;
  for (const [index, name] of names.entries())
    addBox(sheet, titles[index]!, { x: xOf(name), top: 1, width, height: top });
  let y = top + 10;
  for (const step of steps) {
    if ('at' in step) {
      const lines = sheet.wrap(step, column - 2 * PADDING);
      const size = { width: widthOf(...lines) + 2 * PADDING - 2, height: heightOf(lines) + PADDING };
      addBox(sheet, lines, { ...size, x: xOf(step.at), top: y, tone: step.tone ?? 'muted' });
      y += size.height + 8;
    } else {
      const [from, to] = [xOf(step.from), xOf(step.to)];
      const lines = sheet.wrap(step, Math.abs(to - from) - PADDING);
      addWords(sheet, lines, [(from + to) / 2, y + heightOf(lines) / 2], step.tone, true);
      y += heightOf(lines) + 4;
      addArrow(sheet, step, [from, y], [to, y]);
      y += 10;
    }
  }
  for (const x of names.map(xOf))
    sheet.marks.unshift({ type: 'line', from: [x, top], to: [x, y], tone: 'muted', isDashed: true, head: [] });
  return y;
}

function addBoxes(sheet: Sheet, { rows, arrows }: LessonBoxDiagram): number {
  const placed = new Map<string, Box>();
  const rowOf = (name: string): number => rows.findIndex((row) => name in row);
  const hasReturn = ({ from, to }: LessonPictureArrow): boolean =>
    arrows.some((other) => other.from === to && other.to === from);
  const columns = Math.max(...rows.map((row) => Object.keys(row).length));
  const across = arrows.filter(({ from, to }) => rowOf(from) === rowOf(to));
  const longestWord = widthOf(...across.flatMap((arrow) => sheet.wrap(arrow, 0)));
  const gap = across.length === 0 ? 16 : Math.max(columns > 3 ? 44 : 76, longestWord + 10);
  const width = Math.min(200, (LESSON_PICTURE_WIDTH - 2 - gap * (columns - 1)) / columns);
  const column = columns === 1 ? 0 : (LESSON_PICTURE_WIDTH - 2 - width) / (columns - 1);
  const step = Math.min(column, width + Math.max(gap, 130));
  const wordsOf = (arrow: LessonPictureArrow) =>
    sheet.wrap(arrow, across.includes(arrow) ? step - width - 8 : Math.min(170, (step || 400) / 2));

  let top = 1;
  for (const [at, row] of rows.entries()) {
    const texts = Object.values(row).map((label) => sheet.wrap(label, width - PADDING));
    const height = heightOf(...texts) + 2 * PADDING + 4 + sheet.stretch;
    const beside = across.filter(({ from }) => rowOf(from) === at).map(wordsOf);
    const overhang = Math.max(0, heightOf(...beside) + 10 - height / 2) * Number(beside.flat().length > 0);
    top += overhang;
    for (const [index, [name, { tone }]] of Object.entries(row).entries()) {
      const x = LESSON_PICTURE_WIDTH / 2 + (index - (texts.length - 1) / 2) * step;
      placed.set(name, addBox(sheet, texts[index]!, { x, top, width, height, tone }));
    }
    const down = arrows.filter(
      (arrow) => !across.includes(arrow) && Math.min(rowOf(arrow.from), rowOf(arrow.to)) === at,
    );
    top += height + (across.some((arrow) => rowOf(arrow.from) === at && hasReturn(arrow)) ? overhang : 0);
    if (at < rows.length - 1)
      top += down.length === 0 ? 14 : heightOf(...down.map(wordsOf)) + (down.some(({ say }) => say) ? 40 : 22);
  }

  for (const arrow of arrows) {
    const [from, to, lines] = [placed.get(arrow.from)!, placed.get(arrow.to)!, wordsOf(arrow)];
    const way = Math.sign(across.includes(arrow) ? to.x - from.x : to.top - from.top);
    const aside = hasReturn(arrow) ? -way : 0;
    if (across.includes(arrow)) {
      const y = from.top + from.height / 2 + aside * 6;
      addArrow(sheet, arrow, [from.x + (way * width) / 2, y], [to.x - (way * width) / 2, y]);
      addWords(sheet, lines, [(from.x + to.x) / 2, y + (aside || -1) * (heightOf(lines) / 2 + 3)], arrow.tone);
    } else {
      // Arrows that share a box meet it at different places.
      const lean = Math.max(-width / 3, Math.min(width / 3, (to.x - from.x) / 6));
      const start: PointXY = [from.x + lean + aside * 10, from.top + (way > 0 ? from.height : 0)];
      const end: PointXY = [to.x - lean + aside * 10, to.top + (way > 0 ? 0 : to.height)];
      addArrow(sheet, arrow, start, end);
      const x = (start[0] + end[0]) / 2 + aside * (widthOf(...lines) / 2 + 4);
      addWords(sheet, lines, [x, (start[1] + end[1]) / 2], arrow.tone, true);
    }
  }
  return top;
}

function addBars(sheet: Sheet, bars: readonly LessonPictureBar[]): number {
  const titles = bars.map(({ label }) => sheet.wrap({ say: label }, 130));
  const titleWidth = widthOf(...titles.flat());
  const start = titleWidth === 0 ? 1 : titleWidth + 12;
  const scale =
    (LESSON_PICTURE_WIDTH - 1 - start) /
    Math.max(...bars.map(({ parts }) => parts.reduce((sum, { size }) => sum + size, 0)));
  let top = 1;
  for (const [at, { parts }] of bars.entries()) {
    let end = start;
    const pieces = parts.map((part) => {
      const width = part.size * scale;
      const lines = sheet.wrap(part, width - PADDING);
      end += width;
      return { part, width, x: end - width / 2, lines, fits: lines.length <= 2 && widthOf(...lines) <= width - 4 };
    });
    const height =
      heightOf(titles[at]!, ...pieces.filter(({ fits }) => fits).map(({ lines }) => lines)) +
      2 * PADDING +
      sheet.stretch;
    addWords(sheet, titles[at]!, [titleWidth / 2, top + height / 2]);
    /** Where the words end in each line below the bar. */
    const below: number[] = [];
    for (const [index, { part, width, x, lines, fits }] of pieces.entries()) {
      if (part.say || part.tone)
        addBox(sheet, fits ? lines : [], { x, top, width: Math.max(2, width), height, tone: part.tone });
      if (fits || !part.say) continue;
      const text = sheet.wrap(part, Infinity);
      const half = widthOf(...text) / 2 + 4;
      if (index === pieces.length - 1 && end + 2 * half <= LESSON_PICTURE_WIDTH) {
        addWords(sheet, text, [end + half + 2, top + height / 2], part.tone);
        continue;
      }
      const middle = Math.max(half, Math.min(LESSON_PICTURE_WIDTH - half, x));
      const line = [...below, 0].findIndex((taken) => taken <= middle - half);
      below[line] = middle + half;
      const y = top + height + 7 + line * LINE;
      sheet.marks.push({
        type: 'line',
        from: [x, top + height],
        to: [x, y],
        tone: part.tone,
        isDashed: false,
        head: [],
      });
      addWords(sheet, text, [middle, y + LINE / 2], part.tone, true);
    }
    top += height + (below.length > 0 ? below.length * LINE + 7 : 0) + 10;
  }
  return top - 10;
}
