// The outcome of a step as data: a verdict, and the facts that fill its sentence.

import type { StepVerdict } from '../../shared/model/run.ts';
import type { Text } from '../../shared/text.ts';
import type { StepOutcome } from './step.ts';

export function stepOutcome(verdict: StepVerdict, sentence: Text): StepOutcome {
  const counts = Object.entries(sentence.values ?? {}).filter(([, value]) => typeof value === 'number');
  return { verdict, facts: Object.fromEntries(counts) as StepOutcome['facts'], text: sentence };
}

export const toStepOutcome = (returned: StepOutcome | Text): StepOutcome =>
  'verdict' in returned ? returned : stepOutcome('met', returned);
