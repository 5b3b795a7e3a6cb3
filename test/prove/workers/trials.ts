// Runs named trials one after the other, and makes the table of a proof of them. A trial holds unless it throws.

import { Unavailable } from '../../runner/unavailable.ts';
import { verdictOf, type ProofResult } from '../proof.ts';

export interface Trials {
  /** `trial` resolves with a note for the table. */
  judge(name: string, trial: () => Promise<string>): Promise<void>;
  result(): ProofResult;
}

/** `only`: a pattern of names. */
export function createTrials(only: string): Trials {
  const rows: string[][] = [];
  const notRun: string[] = [];
  return {
    async judge(name, trial) {
      if (!new RegExp(only).test(name)) return;
      const row = await trial().then(
        (note) => [name, 'holds', note],
        (error: unknown) => {
          if (!(error instanceof Unavailable)) return [name, 'FAILS', String(error)];
          notRun.push(`${name}: ${error.message}`);
          return null;
        },
      );
      if (row === null) return;
      rows.push(row);
      console.error(row.join('  '));
    },
    result() {
      const good = rows.filter(([, verdict]) => verdict === 'holds').length;
      const closing = `${good} of ${rows.length} trials hold.`;
      return {
        rows: [['trial', 'verdict', 'note'], ...rows],
        closing,
        ...verdictOf(rows.length, rows.length - good, notRun),
      };
    },
  };
}
