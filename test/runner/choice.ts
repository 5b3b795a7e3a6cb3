// What the words behind `npm test --` ask for. A word that means nothing ends the process with 2, so that a typo never looks like a pass.

import { globSync } from 'node:fs';
import { posix } from 'node:path';
import { parseArgs } from 'node:util';
import { JOBS, testFilesOf, type Job, type Suite } from './suites.ts';

const PARTS = ['check', 'unit', 'integration', 'e2e'] as const;
type Part = (typeof PARTS)[number];
/** These name a folder, so that `web` does not choose the tests of webhooks. */
const EXTENSIONS = ['readiness', 'web', 'school'];

const USAGE = `npm test [-- word… --bail], and npm run test:full likewise. A word is
  a part: check (types, lint, formatting and unit tests), unit, integration or e2e
  an extension: readiness, web or school
  or a piece of the path of the test files to run, such as backup-until.
--bail stops at the first failure.
--job, which may be repeated, runs a job of the full suite: ${JOBS.join(', ')}.`;

export interface Choice {
  readonly suite: Suite;
  readonly bails: boolean;
  readonly jobs: readonly Job[];
  /** Empty: all files. */
  readonly paths: readonly string[];
  has(part: Part): boolean;
}

export function readChoice(): Choice {
  const { values, positionals: words } = readArguments();
  const suite = values.full ? 'full' : 'quick';
  const parts = PARTS.filter((part) => words.includes(part));
  const paths = words
    .filter((word) => !parts.includes(word as Part))
    .map((word) => (EXTENSIONS.includes(word) ? `/${word}/` : posix.normalize(word)));
  const files = [...testFilesOf(suite), ...globSync('test/e2e/**/*.spec.ts')];
  const unknown = paths.find((path) => !files.some((file) => file.includes(path)));
  if (unknown !== undefined) refuse(`No file of the ${suite} suite has "${unknown}" in its path.`);
  const wrong = values.job?.find((name) => suite !== 'full' || !JOBS.includes(name as Job));
  if (wrong !== undefined) refuse(`The ${suite} suite has no job "${wrong}".`);
  const jobs = JOBS.filter((job) => values.job?.includes(job) ?? true);
  const isInJob = (part: Part): boolean =>
    jobs.some((job) => job === 'core' || (part === 'e2e') === (job === 'stories'));
  const has = (part: Part): boolean => isInJob(part) && (parts.length === 0 || parts.includes(part));
  return { suite, bails: values.bail === true, jobs, paths, has };
}

function readArguments() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: { full: { type: 'boolean' }, bail: { type: 'boolean' }, job: { type: 'string', multiple: true } },
    });
  } catch (error) {
    return refuse(`${(error as Error).message.split('. ')[0]}.`);
  }
}

function refuse(reason: string): never {
  console.error(`${reason}\n\n${USAGE}`);
  process.exit(2);
}
