// What a plan and a run say about applications, in English.

import type { Plan, RunState } from '../../../shared/model/run.ts';
import { say } from '../../../shared/text.ts';

export const liveWarningsOf = ({ warnings, liveWarnings = [] }: Plan): string =>
  liveWarnings.map((position) => say({}, warnings[position]!)).join('\n');

export const reportOf = ({ missing, aftermath }: RunState): string =>
  [...Object.values(missing), ...(aftermath?.applications ?? [])].map((each) => say({}, each)).join('\n');

/** The runbook and the parameters of a command that a run has printed. */
export function printedRunOf(state: RunState, nth = 0): [string, Record<string, string>] {
  const [, id, rest] = [...reportOf(state).matchAll(/marsad run (\S+) (.*) --profile/g)].at(nth)!;
  const words = rest!.split(' ').map((word) => word.replaceAll("'", '').split('='));
  return [id!, Object.fromEntries(words)];
}
