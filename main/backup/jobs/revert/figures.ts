// `marsad run` prints no ledger, so the plan names where the selection and the usual counts disagree. These counts change as the log grows,
// so they cannot be warnings, which are part of the plan's hash. Pure.

import type { WriteGroup } from '../../../../shared/model/revert.ts';
import type { PlanOutcome } from '../../../../shared/model/run.ts';
import { inBothLanguages, say, someOf, textsOf, type Text } from '../../../../shared/text.ts';
import type { RevertDeletions } from '../../affected/revert-deletions.ts';
import type { RevertWords } from '../word-keys.ts';

const text = textsOf<RevertWords>();

const MOST_NAMES = 10;

const figure = (label: Text, value: number) =>
  ({ label: { ...label, values: { ...label.values, count: value } }, value, unit: 'count', isLoss: true }) as const;

/** `names` has the argument that chooses each group. The screen has check boxes, so it shows `briefNames` instead. */
const namesOf = (groups: readonly WriteGroup[], parameter: 'take' | 'keep') => ({
  names: someOf(
    groups.map(({ container, count, id }) => `${container} (${count.toLocaleString('en')}, ${parameter}=${id})`),
    MOST_NAMES,
  ),
  briefNames: someOf([...new Set(groups.map(({ container }) => container))], 3),
});

/** The headline and the button of a revert that mainly deletes. They name what it deletes most of. `warning` needs no catalogue. */
export function deletionOutcome(deletions: RevertDeletions, warning?: Text): Pick<PlanOutcome, 'sentence' | 'button'> {
  const what = (['documents', 'keys', 'entries'] as const).reduce((a, b) => (deletions[b] > deletions[a] ? b : a));
  const also = inBothLanguages((language) => (warning ? ` ${say({}, warning, language)}` : ''));
  const count = deletions[what];
  return { sentence: text(`outcome.deletes.${what}`, { count, also }), button: text(`deletes.${what}`, { count }) };
}

export function selectionFigures(
  ofMarks: readonly WriteGroup[],
  ofWindow: readonly WriteGroup[],
): ReturnType<typeof figure>[] {
  const unusual = ofMarks.filter(({ reason, canChoose }) => reason === 'outside' && canChoose);
  const usual = ofWindow.filter(({ verdict, usualCount }) => verdict === 'taken' && usualCount > 0);
  const usualWrites = usual.reduce((sum, { count, usualCount }) => sum + Math.min(count, usualCount), 0);
  const outside = ofWindow.filter(({ verdict }) => verdict === 'unsure');
  return [
    figure(text('figure.outsideWindow', namesOf(outside, 'keep')), outside.length),
    figure(
      text('figure.unsure'),
      ofMarks.reduce((sum, { verdict, count }) => sum + (verdict === 'unsure' ? count : 0), 0),
    ),
    figure(text('figure.unusualKept', namesOf(unusual, 'take')), unusual.length),
    figure(text('figure.usualTaken', namesOf(usual, 'keep')), usualWrites),
  ].filter(({ value }) => value > 0);
}
