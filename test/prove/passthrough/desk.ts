// A console as an operator has it: connections added on the command line, and continuous backup running in a process of its own.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner, shellWords, type Result } from '../../fixtures/processes/command-runner.ts';
import { COMPILE_CACHE, MAIN } from '../../fixtures/processes/engine-file.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Side } from './facts.ts';

export interface Desk {
  /** It stays after a proof that fails, with the store and the logs. */
  readonly folder: string;
  marsad(profile: 'live' | 'spare', ...words: string[]): Promise<Result>;
  /** Runs a line that Marsad has printed, as a shell would, with `more` behind it. */
  paste(line: string, ...more: string[]): Promise<Result>;
}

export const endOf = ({ code, stdout, stderr }: Result): string =>
  `exit ${code}: ${[stderr, stdout].map((text) => text.trim().split(/\n+/).slice(-7).join(' | ').slice(-700)).join(' || ')}`;

function requireDone(result: Result): void {
  if (result.code !== 0) throw new Error(endOf(result));
}

/** Resolves when every database has its first full backup. */
export async function openDesk(
  lifetime: Lifetime,
  sides: readonly Side[],
  profiles: readonly ('live' | 'spare')[],
): Promise<Desk> {
  const folder = await mkdtemp(join(tmpdir(), 'desk-'));
  const env = { NODE_COMPILE_CACHE: COMPILE_CACHE, ...environmentOf(folder, join(folder, 'lab')), TZ: 'UTC' };
  const run = commandRunner(env, (end) => lifetime.add(end));
  const marsad: Desk['marsad'] = (profile, ...words) => run([...words, '--profile', profile]);
  for (const name of profiles) {
    const addresses = sides.map(({ address }) => address[name]);
    const store = ['--backups', join(folder, 'store')];
    requireDone(await run(['connections', 'add', name, ...addresses, '--environment', 'staging', ...store]));
  }
  requireDone(await marsad('live', 'backups', 'continuous', 'on'));
  const log = openSync(join(folder, 'continuous.log'), 'a');
  const saver = spawn(process.execPath, [MAIN, 'backups', 'continuous', 'run', '--profile', 'live'], {
    env,
    stdio: ['ignore', log, log],
  });
  // It has to release its leases, or the next console on these servers would wait for them.
  lifetime.add(async () => void (saver.kill('SIGTERM') && (await once(saver, 'exit'))));
  const isCovered = async (): Promise<boolean> => {
    const { lanes } = JSON.parse((await marsad('live', 'backups', 'timeline', '--json')).stdout);
    return lanes.filter(({ spans }: { spans: unknown[] }) => spans.length > 0).length === sides.length;
  };
  await waitFor(isCovered, { what: 'the first full backups', intervalMs: 500 });
  return {
    folder,
    marsad,
    paste: (line, ...more) => run([...shellWords(line.slice(line.indexOf('marsad '))).slice(1), ...more]),
  };
}
