// Proof: Marsad works on servers that are pods. The control plane is the real one; node.ts says what stands in for the rest.

import { Lifetime } from '../../../shared/lifetime.ts';
import { Unavailable } from '../../runner/unavailable.ts';
import { verdictOf, type ProofOptions, type ProofResult } from '../proof.ts';
import { proveFromConsole } from '../workers/from-console.ts';
import { proveConnection } from './connection.ts';
import { KUBERNETES } from './control-plane.ts';
import { proveRefusals } from './refusals.ts';
import { proveMongoRestarts, proveRedisRestarts } from './restarts.ts';
import { startRig, type Part } from './rig.ts';
import { proveRights } from './rights.ts';
import { proveSentinels } from './sentinels.ts';

/** Each has a cluster of its own, and ends at its first failed check. `--only` chooses among them. */
const PARTS: Readonly<Record<string, Part>> = {
  rights: proveRights,
  refusals: proveRefusals,
  connection: proveConnection,
  sentinels: proveSentinels,
  'redis-restarts': proveRedisRestarts,
  'mongo-restarts': proveMongoRestarts,
  'near-the-data': proveFromConsole,
};

export async function prove(_count: number, { only = '' }: ProofOptions = {}): Promise<ProofResult> {
  const rows: string[][] = [];
  const notRun: string[] = [];
  let failures = 0;
  for (const [name, part] of Object.entries(PARTS).filter(([each]) => new RegExp(only).test(each))) {
    const lifetime = new Lifetime(name);
    let sinceMs = performance.now();
    const note = (what: string): void => {
      rows.push([name, ((performance.now() - sinceMs) / 1000).toFixed(1), what]);
      console.error(rows.at(-1)!.join('  '));
      sinceMs = performance.now();
    };
    try {
      await part(await startRig(lifetime), note);
    } catch (error) {
      if (error instanceof Unavailable) {
        notRun.push(`${name}: ${error.message}`);
        continue;
      }
      failures += 1;
      note(`FAILED: ${(error as Error).stack}`);
    } finally {
      await lifetime.dispose();
    }
  }
  return {
    rows: [['part', 'seconds', 'what held'], ...rows],
    closing: `${rows.length - failures} checks held on Kubernetes ${KUBERNETES.version}, and ${failures} failed.`,
    ...verdictOf(rows.length, failures, notRun),
  };
}
