// Brings the programs the tests run on, and says where each comes from. Exit code 1 when one cannot be had; its tests then skip
// by name, and continuous integration fails.

import type { ProgramName } from '../main/lab/programs/program-sources.ts';
import { findProgram } from '../main/lab/programs/programs.ts';
import { AppError } from '../shared/errors.ts';
import { findMonitoring } from '../main/lab/servers/monitoring.ts';
import { findNssWrapper, findOpenSsh } from './fixtures/network/ssh-host.ts';
import { electronRuntime } from './fixtures/page/electron-runtime.ts';
import { findCompose, findLogrotate, findSystemd } from './fixtures/ready/kit.ts';
import {
  findMinio,
  findRedisModule,
  findTestServer,
  lacksTestServer,
  SERVER_VERSIONS,
} from './fixtures/test-servers.ts';

const PROGRAMS: readonly ProgramName[] = [
  'redis-server',
  'redis-cli',
  'redis-check-rdb',
  'mongod',
  'mongodump',
  'mongorestore',
  'versitygw',
  'nginx',
  'chromium',
];

/** Says the line that `find` gives, or why it failed. */
async function bring(name: string, find: () => Promise<string>): Promise<void> {
  try {
    console.log(`  ${await find()}`);
  } catch (error) {
    console.log(`  ${name}: ${error instanceof AppError ? `${error.message}. ${error.hint ?? ''}` : String(error)}`);
    process.exitCode = 1;
  }
}

/** One after the other: several of them ask apt. */
async function ofTheLab(): Promise<void> {
  for (const name of PROGRAMS)
    await bring(name, async () => {
      const { path, source, version } = await findProgram(name, { onProgress: (line) => console.log(`  ${line.en}`) });
      return `${name} ${version} (${source}: ${path})`;
    });
  for (const [name, find] of Object.entries({
    openssh: findOpenSsh,
    nss_wrapper: findNssWrapper,
    redisearch: findRedisModule,
    'prometheus and alertmanager': findMonitoring,
    logrotate: findLogrotate,
    'systemd-analyze': findSystemd,
  }))
    await bring(name, async () => `${name} (for tests: ${await find()})`);
}

async function ofTests(): Promise<void> {
  // Without one the stories of the desktop say so themselves.
  const electron = await electronRuntime();
  console.log(`  electron: ${'path' in electron ? electron.source : electron.unavailable}`);
  await bring(
    'docker-compose',
    async () => `docker-compose (for tests: ${(await findCompose()) ?? 'no client for conda-forge'})`,
  );
  for (const name of [...SERVER_VERSIONS, 'mongo-6.0', 'mongo-8.0'] as const)
    await bring(name, async () => {
      const lacking = await lacksTestServer(name);
      if (lacking) return lacking;
      const { path, version } = await findTestServer(name);
      return `${name} ${version} (for tests: ${path})`;
    });
}

await Promise.all([
  ofTheLab(),
  ofTests(),
  bring('minio', async () => `minio (for tests: ${(await findMinio()) ?? 'no client for conda-forge'})`),
]);
