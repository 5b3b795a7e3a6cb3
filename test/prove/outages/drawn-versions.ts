// Lets a seed choose the versions of the servers, so that continuous integration meets each supported one in turn.

import { spawnSync } from 'node:child_process';
import { programEnvVariable } from '../../../main/lab/programs/programs.ts';
import { findTestServer, SERVER_VERSIONS } from '../../fixtures/test-servers.ts';
import type { ProofResult } from '../proof.ts';

/** Null is the Redis of the lab. The lengths have no common factor, so twelve seeds in a row draw every pair. */
const REDIS = [null, ...SERVER_VERSIONS] as const;
const MONGO = ['mongo-7.0', 'mongo-6.0', 'mongo-8.3'] as const;

export const versionsOfSeed = (seed: number) =>
  ({ 'redis-server': REDIS[seed % REDIS.length] ?? null, mongod: MONGO[seed % MONGO.length] ?? null }) as const;

/** Each commit has a seed of its own, and the same one in every run. */
export function seedOfCommit(): number {
  const { stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: import.meta.dirname, encoding: 'utf8' });
  return Number.parseInt(stdout?.slice(0, 4) || '0', 16);
}

/** A program that the environment names already stays. Without a seed, the usual versions run. */
export async function onDrawnVersions(seed: number | undefined, run: () => Promise<ProofResult>): Promise<ProofResult> {
  if (seed === undefined) return run();
  const drawn = Object.entries(versionsOfSeed(seed)).flatMap(([program, version]) => {
    const variable = programEnvVariable(program as 'redis-server' | 'mongod');
    return version === null || process.env[variable] ? [] : { variable, version };
  });
  try {
    for (const { variable, version } of drawn) process.env[variable] = (await findTestServer(version)).path;
    const result = await run();
    const names = drawn.map(({ version }) => version).join(' and ') || 'no other version';
    return { ...result, closing: `${result.closing} Seed ${seed} drew ${names}.` };
  } finally {
    for (const { variable } of drawn) delete process.env[variable];
  }
}
