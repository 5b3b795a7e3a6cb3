// Proof: the class lab goes from one machine to a replica set and a cluster, guided and under load, without a failed request or a lost write.
// Then the restarts are done as on real machines, with what goes wrong there. `--only road/walk` and `--only road/by-hand` run one of the two.

import { Lifetime } from '../../../shared/lifetime.ts';
import { joined, type ProofResult, type Prove } from '../proof.ts';
import { byHand } from './road/by-hand.ts';
import { walk } from './road/walk.ts';

const TRIALS = { walk, 'by-hand': byHand };

export const prove: Prove = async (_count, { only = '' } = {}) => {
  const results: ProofResult[] = [];
  for (const [name, trial] of Object.entries(TRIALS)) {
    if (!new RegExp(only).test(name)) continue;
    const lifetime = new Lifetime(name);
    results.push(await trial(lifetime).finally(() => lifetime.dispose()));
  }
  return joined(results);
};
