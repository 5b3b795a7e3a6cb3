// What a plan says about those whom it affects, and what its result says afterwards.

import { someOf, wordingsOf, wordingToText, type Text, type Wording } from '../../../shared/text.ts';
import { mustStopFor, type Affected, type AffectedGroup, type ChangeEffect } from './affected.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export const affectedWords = wordingsOf(en, ar);

const MOST_NAMES = 5;
const listed = (names: readonly string[]): string => someOf([...new Set(names)].filter(Boolean), MOST_NAMES);
const namesOf = (groups: readonly AffectedGroup[]): string => listed(groups.map(({ name }) => name));
const isQueue = ({ purpose }: AffectedGroup): boolean => purpose === 'queue';

export const groupsInUse = (affected: Affected): readonly AffectedGroup[] =>
  affected.groups.filter((group) => group.use !== 'none' && mustStopFor(affected, group));

export function inUseLines(affected: Affected): readonly Wording[] {
  const { seen = [], maybe = [] } = Object.groupBy(groupsInUse(affected), ({ use }) => use);
  const who = listed(seen.flatMap(({ applications }) => applications));
  const count = seen.reduce((sum, { workers }) => sum + workers, 0);
  const commands = listed(affected.unread);
  const lines = [
    seen.length > 0 &&
      affectedWords(count > 0 ? 'workers' : who ? 'used.by' : 'used', { count, who, names: namesOf(seen) }),
    maybe.length > 0 && affectedWords(commands ? 'maybe.refused' : 'maybe', { commands, names: namesOf(maybe) }),
  ];
  return [...lines.filter((line) => line !== false), ...unreadLines(affected)];
}

export const isUnread = ({ groups, isPartial, unread }: Affected): boolean =>
  isPartial && groups.length === 0 && unread.length > 0;

const unreadLines = (affected: Affected): readonly Wording[] =>
  isUnread(affected) ? [affectedWords('unread', { reason: listed(affected.unread) })] : [];

/** The jobs come back with their claims, of which the restarted workers know nothing. */
const BRINGS_JOBS_BACK: ReadonlySet<ChangeEffect> = new Set(['replaces', 'overwrites', 'fills', 'mixes', 'reverts']);

/** `isChecked`: a check of the plan names the workers. */
export function planLines(affected: Affected, isChecked = false): readonly Wording[] {
  const { system, effect, groups, isPartial } = affected;
  const queues = groups.filter(isQueue);
  // A plain queue has no keys that could be mixed, and none that lock a job.
  const isPlain = system === 'redis' && queues.every((each) => each.isPlain);
  const ofKind = effect === 'reverts' && system === 'mongo' ? 'plan.reverts.documents' : (`plan.${effect}` as const);
  const key = isPlain && (effect === 'reverts' || effect === 'fills') ? (`plan.${effect}.plain` as const) : ofKind;
  return [
    ...(isChecked ? [] : inUseLines(affected)),
    ...(queues.length > 0 ? [affectedWords(key, { names: namesOf(queues) })] : []),
    ...(queues.length > 0 && BRINGS_JOBS_BACK.has(effect) && !isPlain
      ? [affectedWords('locked', { names: namesOf(queues) })]
      : []),
    ...partLines(affected),
    ...streamLines(affected, 'plan'),
    ...(isPartial && queues.length === 0 && !isUnread(affected) ? [affectedWords('partial')] : []),
  ];
}

const RESULTS = {
  replaces: 'replaces',
  overwrites: 'replaces',
  fills: 'fills',
  mixes: 'mixes',
  removes: 'removes',
  reverts: 'reverts',
  undoes: null,
  leaves: null,
  deletes: null,
  drops: null,
  edits: null,
} as const;

/** What to restart, and what will run again. */
export function resultLines(affected: Affected): readonly Wording[] {
  const { effect, groups } = affected;
  const queues = groups.filter(isQueue);
  const names = namesOf(queues);
  const key = RESULTS[effect];
  return [
    ...(queues.length > 0 && key !== null ? [affectedWords(`result.${key}`, { names })] : []),
    ...partLines(affected),
    ...streamLines(affected, 'result'),
    ...unreadLines(affected),
  ];
}

function partLines({ groups, effect }: Affected): readonly Wording[] {
  const parted = groups.filter(({ leftOut }) => leftOut.length > 0 && effect !== 'edits');
  const others = listed(parted.flatMap(({ leftOut }) => leftOut));
  return parted.length > 0 ? [affectedWords('part', { names: namesOf(parted), others })] : [];
}

function streamLines({ streams, spoilsTokens }: Affected, when: 'plan' | 'result'): readonly Wording[] {
  const lines = [...Map.groupBy(streams, ({ isEnded }) => isEnded)].map(([isEnded, own]) =>
    affectedWords(isEnded ? `${when}.streams` : 'streams.around', {
      names: listed(own.map(({ on }) => on)),
      who: listed(own.map(({ application }) => application)) || '?',
    }),
  );
  return spoilsTokens && lines.length === 0 ? [affectedWords('tokens')] : lines;
}

export function doubtLines(affected: Affected, isAnswered: boolean): readonly Wording[] {
  const used = groupsInUse(affected).filter(({ use }) => use === 'seen' || !isAnswered);
  const ended = isAnswered ? [] : affected.streams.filter(({ isEnded }) => isEnded);
  return [
    ...[...Map.groupBy(used, isQueue)].map(([isOfQueues, own]) =>
      affectedWords(isOfQueues ? 'doubt' : 'doubt.part', { names: namesOf(own) }),
    ),
    ...(isAnswered || !['replaces', 'reverts'].includes(affected.effect) ? [] : partLines(affected)),
    ...(ended.length > 0 ? [affectedWords('doubt.streams', { names: listed(ended.map(({ on }) => on)) })] : []),
  ];
}

export function addedCollectionsWarnings(added: readonly string[]): readonly Text[] {
  return added.length === 0 ? [] : [wordingToText(affectedWords('together', { others: listed(added) }))];
}
