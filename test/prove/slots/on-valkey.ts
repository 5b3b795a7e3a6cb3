// The proof of moving slots on servers that move whole slots by themselves, and every row of the doctor's table there.
// `--only doctor` tries the rows alone.

import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { joined, type ProofResult, type Prove } from '../proof.ts';
import { proveSlots } from '../slots.ts';
import { ROWS } from './doctor-rows.ts';
import { openWard, type Ward } from './ward.ts';

const version = 'valkey-9.1';

export const prove: Prove = async (count, options = {}) => {
  if (options.only === 'doctor') return proveDoctor();
  const moves = await proveSlots(count, { ...options, version });
  if (options.only !== undefined) return moves;
  return joined([moves, await proveDoctor()]);
};

async function proveDoctor(): Promise<ProofResult> {
  const rows: (readonly string[])[] = [];
  const faults: string[] = [];
  let lifetime = new Lifetime('ward');
  let ward: Ward | undefined;
  try {
    for (const [name, row] of Object.entries(ROWS)) {
      ward ??= await openWard(await serversIn(lifetime), version);
      const fault = await ward.treat(row).then(() => null, String);
      rows.push([name, fault === null ? 'yes' : 'NO']);
      console.error(`${name}: ${fault ?? 'repaired'}`);
      if (fault === null) continue;
      faults.push(`${name}: ${fault}`);
      // A slot that stays ill would spoil the next rows.
      await lifetime.dispose();
      lifetime = new Lifetime('ward');
      ward = undefined;
    }
  } finally {
    await lifetime.dispose();
  }
  return {
    rows: [['what is wrong with a slot', 'repaired'], ...rows, ...faults.map((fault) => [fault])],
    closing: `${rows.length - faults.length} of ${rows.length} ill slots repaired.`,
    holds: faults.length === 0,
  };
}
