// The steps that the board shows under a problem, and which of them can be planned now.

import type { CureStep, Disagreement, Problem } from '../model/health.ts';
import type { RunbookInfo } from '../model/run.ts';
import { shippedRunbookId } from '../runbook-id.ts';
import type { Text } from '../text.ts';
import { engineText } from '../texts/texts.ts';

/** Names a problem of the board. The engine reads that problem again at the end of the run. */
export const CURES_PARAMETER = 'cures';
/** A runbook file may have a parameter of that name. */
export const takesCuresParameter = ({ origin }: Pick<RunbookInfo, 'origin'>): boolean => origin === 'code';

/** A problem without a cure may still name a runbook. */
export function cureStepsOf({ cure, runbook }: Problem): readonly CureStep[] {
  return cure ?? (runbook ? [{ text: engineText('cure.runbook'), runbook }] : []);
}

/**
 * What to plan in order to check a step. Null for one that needs the steps before it or a value from a person, and for a guide, whose plan
 * tells nothing.
 */
export function planRequestOf(
  step: CureStep,
  place: number,
): { readonly runbookId: string; readonly parameters: Readonly<Record<string, string>> } | null {
  if (step.runbook === undefined || (place > 0 && !step.isAlternative)) return null;
  const parameters = { ...step.runbook.parameters, ...step.consent };
  const isRepair =
    !['cure.runbook', 'cure.guide'].includes(step.text.key) || /^(?:redis|mongo)\./.test(step.runbook.id);
  return isRepair && !Object.values(parameters).includes('')
    ? { runbookId: shippedRunbookId(step.runbook.id), parameters }
    : null;
}

export function unlistedServerTexts({ unlisted = [] }: Disagreement): readonly Text[] {
  return unlisted.map(({ address, answers }) =>
    engineText(answers ? 'unlisted.answers' : 'unlisted.silent', { server: address }),
  );
}
