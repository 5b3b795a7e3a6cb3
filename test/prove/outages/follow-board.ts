// Does what `marsad fleet` prints under its first problem, word for word.

import assert from 'node:assert/strict';
import { shellWords, type Result } from '../../fixtures/processes/command-runner.ts';
import type { Hands, OutageCase } from './cases.ts';

export type Marsad = (...args: string[]) => Promise<Result>;

export interface PrintedProblem {
  /** Its title and its cause. */
  readonly words: string;
  /** The alternatives of its cure, each a list of steps with their commands. */
  readonly ways: readonly (readonly string[])[];
}

export function firstProblemOn(board: string): PrintedProblem {
  const [title = '', cause = '', ...rest] =
    /What needs attention\n(.*\n(?: {8}.*\n)*)/.exec(board)?.[1]?.split('\n') ?? [];
  // Clues stand between the cause and the first step.
  const firstStep = rest.findIndex((line) => /^ *• /.test(line));
  const cure = (firstStep < 0 ? [] : rest.slice(firstStep))
    .filter((line) => !line.includes('↳'))
    .join('\n')
    .trim();
  const ways = cure === '' ? [[title]] : cure.split(/^ *Or: /m).map((way) => way.split(/^ *• /m).filter(Boolean));
  return { words: `${title.trim()} ${cause.trim()}`, ways };
}

/** Returns the runbooks that it ran. */
export async function followSteps(
  steps: readonly string[],
  { byHand, fillsIn, losesData }: OutageCase,
  marsad: Marsad,
  machines: Omit<Hands, 'commands'>,
): Promise<readonly string[]> {
  const hands = { ...machines, commands: steps.flatMap((step) => /^ +On \S+: (.*)/m.exec(step)?.[1] ?? []) };
  let handWork: Promise<unknown> | undefined;
  const actByHand = (): Promise<unknown> =>
    (handWork ??= (byHand ?? assert.fail(`nothing to run in: ${steps.join()}`))(hands));
  const ran: string[] = [];
  for (const step of steps) {
    assert.doesNotMatch(step, /Not possible now/);
    // Every server of the lab that does not respond is stopped.
    if (step.startsWith('Find out whether')) continue;
    const [, runbook, printed] = /→ marsad plan (\S+)(.*)/.exec(step) ?? [];
    if (runbook === undefined) {
      await actByHand();
      continue;
    }
    const consent = /Type (\S+) to confirm/.exec(step)?.[1];
    for (const values of fillsIn?.(hands)[runbook] ?? [{}]) {
      const line = printed!
        .replace('silent=unknown', 'silent=stopped')
        .replaceAll(/(\w+)=…/g, (_, name: string) => `${name}=${values[name] ?? consent}`);
      let result = await marsad('run', ...shellWords(runbook + line), '--yes');
      while (result.code === 6) {
        await actByHand();
        result = await marsad(
          ...shellWords(
            /marsad (runs answer \S+ \S+ done)/.exec(result.stdout + result.stderr)?.[1] ??
              assert.fail(result.stdout + result.stderr),
          ),
        );
      }
      // A run that gives data up ends as incomplete, and says so.
      assert.equal(
        result.code,
        losesData && /keys of this shard are lost/.test(result.stdout) ? 7 : 0,
        `${runbook}: ${result.stdout}${result.stderr}`,
      );
    }
    ran.push(runbook);
  }
  return ran;
}
