// Brings the programs the tests run on, and says where each comes from. Exit code 1 when one cannot be had; its tests then skip
// by name, and continuous integration fails.

import type { ProgramName } from '../main/lab/programs/program-sources.ts';
import { findProgram } from '../main/lab/programs/programs.ts';
import { AppError } from '../shared/errors.ts';
import { findMonitoring } from '../main/lab/servers/monitoring.ts';
import { findOpenSsh } from './fixtures/network/ssh-host.ts';
import { findTestServer, lacksTestServer, SERVER_VERSIONS } from './fixtures/test-servers.ts';

const PROGRAMS: readonly ProgramName[] = [
  'redis-server',
  'redis-cli',
  'redis-check-rdb',
  'mongod',
  'mongodump',
  'mongorestore',
  'versitygw',
  'chromium',
];

for (const name of PROGRAMS) {
  try {
    const { path, source, version } = await findProgram(name, { onProgress: (line) => console.log(`  ${line.en}`) });
    console.log(`  ${name} ${version} (${source}: ${path})`);
  } catch (error) {
    console.log(`  ${name}: ${error instanceof AppError ? `${error.message}. ${error.hint ?? ''}` : String(error)}`);
    process.exitCode = 1;
  }
}

for (const name of [...SERVER_VERSIONS, 'redis-8.8', 'mongo-8.0'] as const) {
  const lacking = await lacksTestServer(name);
  if (lacking) {
    console.log(`  ${lacking}`);
    continue;
  }
  try {
    const { path, version } = await findTestServer(name);
    console.log(`  ${name} ${version} (for tests: ${path})`);
  } catch (error) {
    console.log(`  ${name}: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  }
}

for (const [name, find] of Object.entries({ openssh: findOpenSsh, 'prometheus and alertmanager': findMonitoring })) {
  try {
    console.log(`  ${name} (for tests: ${await find()})`);
  } catch (error) {
    console.log(`  ${name}: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  }
}
