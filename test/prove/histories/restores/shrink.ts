// Makes a failing history short: leaves out steps, then single commands, for as long as the same kind of failure remains.

import type { Step } from './history.ts';
import { type Failure, tryHistory, type World } from './trial.ts';

const MAX_TRIES = 40;

export interface Case {
  readonly steps: readonly Step[];
  readonly failure: Failure;
}

export async function shrink(world: World, found: Case): Promise<Case> {
  let [best, tries] = [found, 0];
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    tries += 1;
    const outcome = await tryHistory(world, steps, [found.failure.restore]);
    const failure = outcome.failures.find(({ kind }) => kind === found.failure.kind);
    if (failure) best = { steps: outcome.steps, failure };
    return failure !== undefined;
  };
  const leaveOut = async (size: number): Promise<void> => {
    for (let end = best.steps.length; end > 0 && tries < MAX_TRIES; end = Math.min(end - size, best.steps.length)) {
      const rest = best.steps.filter((step, index) => typeof step === 'string' || index < end - size || index >= end);
      if (rest.length < best.steps.length) await stillFails(rest);
    }
  };
  for (let size = best.steps.length >> 1; size > 1; size >>= 1) await leaveOut(size);
  best = { ...best, steps: best.steps.flatMap(singleCommands) };
  await leaveOut(1);
  return best;
}

function singleCommands(step: Step): readonly Step[] {
  return typeof step === 'string' || step.end ? [step] : step.commands.map((command) => ({ commands: [command] }));
}
