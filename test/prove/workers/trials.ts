// Runs named trials one after the other, and makes the table of a proof of them. A trial holds unless it throws.

import type { ProofResult } from '../proof.ts';

export interface Trials {
  /** `trial` resolves with a note for the table. */
  judge(name: string, trial: () => Promise<string>): Promise<void>;
  result(): ProofResult;
}

/** `only`: a pattern of names. */
export function createTrials(only: string): Trials {
  const rows: string[][] = [];
  return {
    async judge(name, trial) {
      if (!new RegExp(only).test(name)) return;
      const row = await trial().then(
        (note) => [name, 'holds', note],
        (error: unknown) => [name, 'FAILS', String(error)],
      );
      rows.push(row);
      console.error(row.join('  '));
    },
    result() {
      const good = rows.filter(([, verdict]) => verdict === 'holds').length;
      const closing = `${good} of ${rows.length} trials hold.`;
      return { rows: [['trial', 'verdict', 'note'], ...rows], closing, holds: good > 0 && good === rows.length };
    },
  };
}
