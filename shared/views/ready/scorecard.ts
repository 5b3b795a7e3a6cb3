// The arithmetic of the scorecard, and what it says: the same on the screen, in a terminal and on paper. No figure is ever stored that
// cannot be computed from the points of a look.

import {
  SCORECARD_AREAS,
  REMEDY_EFFORT_LEVELS,
  type ScorecardArea,
  type ScorecardPointResult,
  type ScorecardReading,
  type ScorecardHistoryEntry,
} from '../../model/ready/scorecard.ts';
import { joinWordings, wordingsOf, type Wording } from '../../text.ts';
import ar from './scorecard.ar.json' with { type: 'json' };
import en from './scorecard.en.json' with { type: 'json' };

export const cardWords = wordingsOf(en, ar);

export const FULL = 10;
export const CARD_PLACE = '#/readiness?tab=scorecard';

/** `score` counts only what is earned. `atMost` is what it would be if all that is not known were earned, too. */
export interface Range {
  readonly score: number;
  readonly atMost: number;
}

export interface AreaScore extends Range {
  readonly area: ScorecardArea;
  /** False: none of its points applies to this connection, and it is left out of the total. */
  readonly isCounted: boolean;
  readonly points: readonly ScorecardPointResult[];
}

export interface Score extends Range {
  readonly areas: readonly AreaScore[];
  /** Of the areas that count. */
  readonly sum: number;
  readonly counted: number;
  /** How many points could not be read. */
  readonly unknown: number;
}

/** A missing point, with what it would add to its area. */
export interface NextPoint extends ScorecardPointResult {
  readonly gain: number;
}

export interface Change {
  readonly point: ScorecardPointResult;
  /** Null: the earlier look had no such point. */
  readonly before: ScorecardPointResult['state'] | null;
}

const tenths = (figure: number): number => Math.round(figure * 10) / 10;
const worthOf = (points: readonly ScorecardPointResult[]): number => points.reduce((sum, { worth }) => sum + worth, 0);
const applying = (points: readonly ScorecardPointResult[]) => points.filter(({ state }) => state !== 'not-used');

export const isLost = ({ state }: ScorecardPointResult): boolean => state === 'missing' || state === 'stale';

/** The look as it counts at that moment: what was read too long ago is lost. */
export function agedLook(look: ScorecardReading, nowMs: number): ScorecardReading {
  const isOld = ({ state, staleAtMs }: ScorecardPointResult) =>
    state === 'earned' && staleAtMs !== null && staleAtMs <= nowMs;
  // It may still be true, so the next step is to look, not to change anything.
  const old = {
    state: 'stale',
    effort: 'minutes',
    remedy: { place: CARD_PLACE, says: cardWords('readAgain') },
  } as const;
  return { ...look, points: look.points.map((point) => (isOld(point) ? { ...point, ...old } : point)) };
}

export function scoreOf({ points: all }: Pick<ScorecardReading, 'points'>): Score {
  const areas = SCORECARD_AREAS.map((area): AreaScore => {
    const points = all.filter((point) => point.area === area);
    const possible = worthOf(applying(points));
    const outOfFull = (...states: readonly ScorecardPointResult['state'][]): number =>
      possible === 0 ? 0 : tenths((FULL * worthOf(points.filter(({ state }) => states.includes(state)))) / possible);
    return {
      area,
      points,
      isCounted: possible > 0,
      score: outOfFull('earned'),
      atMost: outOfFull('earned', 'unknown'),
    };
  });
  const counted = areas.filter(({ isCounted }) => isCounted).length;
  const sumOf = (end: keyof Range): number => tenths(areas.reduce((sum, area) => sum + area[end], 0));
  // Rounded down: 6.95 must not pass for 7.
  const meanOf = (end: keyof Range): number =>
    counted === 0 ? 0 : Math.floor(Math.round(sumOf(end) * 10) / counted) / 10;
  const unknown = all.filter(({ state }) => state === 'unknown').length;
  return { areas, counted, unknown, sum: sumOf('score'), score: meanOf('score'), atMost: meanOf('atMost') };
}

/** All that are lost, the cheapest first: by effort, then by what they add. */
export function nextPoints({ points }: Pick<ScorecardReading, 'points'>): readonly NextPoint[] {
  const possibleIn = (area: ScorecardArea): number => worthOf(applying(points).filter((point) => point.area === area));
  return points
    .filter(isLost)
    .map((point) => ({ ...point, gain: tenths((FULL * point.worth) / possibleIn(point.area)) }))
    .sort((a, b) => REMEDY_EFFORT_LEVELS.indexOf(a.effort) - REMEDY_EFFORT_LEVELS.indexOf(b.effort) || b.gain - a.gain);
}

export function changesBetween(before: ScorecardReading, after: ScorecardReading): readonly Change[] {
  return after.points
    .map((point) => ({ point, before: before.points.find(({ id }) => id === point.id)?.state ?? null }))
    .filter((change) => change.before !== change.point.state);
}

/** What a look is compared with: the last one before it with another score, else the one just before. `history`: oldest first. */
export function baselineOf(history: readonly ScorecardHistoryEntry[], atMs: number): ScorecardHistoryEntry | undefined {
  const own = history.find((look) => look.atMs === atMs);
  const earlier = history.filter((look) => look.atMs < atMs).reverse();
  return earlier.find(({ score }) => score !== own?.score) ?? earlier[0];
}

/** `5.2`, or `5.2 to 6.1` */
export function rangeWords({ score, atMost }: Range): Wording {
  return cardWords(atMost > score ? 'range' : 'figure', { score, atMost });
}

/** A good average must not hide an area that is nearly empty, and a site alone says nothing of its databases. */
export function answerOf({ score, atMost, areas }: Score): 'yes' | 'partly' | 'no' | 'open' | 'none' {
  if (!areas.some(({ area, isCounted }) => area === 'availability' && isCounted)) return 'none';
  if (score >= 8 && areas.every((each) => !each.isCounted || each.score >= 5)) return 'yes';
  if (score >= 5) return 'partly';
  return atMost >= 8 ? 'open' : 'no';
}

export function answerWords(score: Score): Wording {
  return cardWords(`answer.${answerOf(score)}`);
}

/** What a yes takes, and the areas that surely stand in its way. Of more than three, the bars tell better. */
export function needsWords({ areas }: Score): Wording {
  const needs = cardWords('needs');
  const poor = areas.filter((each) => each.isCounted && levelOf(each) === 'poor');
  if (poor.length === 0 || poor.length > 3) return needs;
  return cardWords('needs.areas', { needs, areas: joinWordings(poor.map(({ area }) => cardWords(`area.${area}`))) });
}

/** The sum, to be checked by hand. */
export function sumWords({ areas, sum, counted, score }: Score): Wording {
  const terms = areas.filter(({ isCounted }) => isCounted).map((area) => area.score);
  const isExact = Math.round(sum * 10) === Math.round(score * 10) * counted;
  const formula = `(${terms.join(' + ')}) ÷ ${counted} = ${sum} ÷ ${counted} ${isExact ? '=' : '≈'} ${score}`;
  return cardWords('sum', { formula });
}

/** What the figure leaves open or out. */
export function caveatsOf({ unknown, atMost, areas }: Score): readonly Wording[] {
  const leftOut = areas.filter(({ isCounted }) => !isCounted).map(({ area }) => cardWords(`area.${area}`));
  return [
    ...(unknown > 0 ? [cardWords('unknown', { unknown, atMost })] : []),
    ...(leftOut.length > 0 ? [cardWords('leftOut', { areas: joinWordings(leftOut) })] : []),
  ];
}

export function gainWords({ effort, gain, area }: NextPoint): Wording {
  return cardWords('gain', { effort: cardWords(`effort.${effort}`), gain, area: cardWords(`area.${area}`) });
}

export function trendWords(before: Pick<ScorecardHistoryEntry, 'atMs' | 'score'>, score: number): Wording {
  const trend = score > before.score ? 'up' : score < before.score ? 'down' : 'same';
  return cardWords(`trend.${trend}`, { atMs: before.atMs, before: before.score });
}

export function changeWords({ point, before }: Change): Wording {
  const now = cardWords(`state.${point.state}`);
  return before === null
    ? cardWords('change.new', { now })
    : cardWords('change', { now, before: cardWords(`state.${before}`) });
}

/** Only for the colour of a figure. What is not known is not called poor. */
export function levelOf({ score, atMost }: Range): 'good' | 'fair' | 'poor' {
  return score >= 8 ? 'good' : atMost >= 5 ? 'fair' : 'poor';
}

/** The empty part of its bar is tinted too: else a score of 0 would look the calmest. */
export function isPoor(area: AreaScore): boolean {
  return area.isCounted && levelOf(area) === 'poor';
}
