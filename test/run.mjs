// `npm test`: brings what is missing, then types and lint, unit and integration tests, end-to-end tests.
// Everything it starts and writes lives in one temporary folder; only downloaded programs stay, in the cache.
// Ends with `N passed, N failed` alone on a line. Plain JavaScript: it runs before anything is installed.

import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { freemem, homedir, tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureInstalled, requireNode } from '../main/cli/install.mjs';
import { runFiles } from './run-files.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const only = process.argv.slice(2).filter((word) => !word.startsWith('-'));
const strict = process.env.CI === 'true';

ensureInstalled(root, { forDevelopment: true });
const node = await requireNode(root);
const scratch = mkdtempSync(join(memoryFolder() ?? tmpdir(), 'marsad-test-'));
const environment = {
  ...process.env,
  // Settings, data and runtime files go to the scratch folder; programs already downloaded are found in the real cache.
  MARSAD_PROGRAMS_DIR:
    process.env.MARSAD_PROGRAMS_DIR ??
    join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'marsad', 'programs'),
  XDG_CONFIG_HOME: join(scratch, 'config'),
  XDG_DATA_HOME: join(scratch, 'data'),
  XDG_CACHE_HOME: join(scratch, 'cache'),
  XDG_STATE_HOME: join(scratch, 'state'),
  TMPDIR: scratch,
  // Without credentials, the AWS SDK would ask the cloud's metadata address for some.
  AWS_EC2_METADATA_DISABLED: 'true',
  // Hundreds of processes load the same sources; only the first compiles them.
  NODE_COMPILE_CACHE: join(scratch, 'compiled'),
  FORCE_COLOR: '0',
  NODE_NO_WARNINGS: '1',
};

/** @type {{ name: string, status: 'passed' | 'failed' | 'skipped', reason?: string | null, tookMs?: number }[]} */
const results = [];
/** What passed only on the second try. @type {{ name: string, reason?: string | null }[]} */
const secondTries = [];
/** @type {string[]} */
const parts = [];
const MAX_SECOND_TRIES = 3;
/** One may be chance. From the second on somebody has to look. */
const ALLOWED_SECOND_TRIES = 1;
const SLOWEST_SHOWN = 15;
/** Two cores are half idle with two files at once, and with four still now and then: then more begin. */
const INTEGRATION_LANES = { lanes: 4, mostLanes: 7 };
const UNIT_LANES = { lanes: 2 };
const LINES_OF_REASON = 12;

/** A thousand servers start and sync their files: in memory that takes an eighth less. Null where there is no such room. */
function memoryFolder() {
  const [folder, neededBytes] = ['/dev/shm', 8e9];
  if (process.platform !== 'linux' || process.env.TMPDIR || !existsSync(folder)) return null;
  const { bavail, bsize } = statfsSync(folder);
  const runsPrograms = !/^\S+ \/dev\/shm .*\bnoexec\b/m.test(readFileSync('/proc/mounts', 'utf8'));
  return runsPrograms && Math.min(bavail * bsize, freemem()) > neededBytes ? folder : null;
}

/** Resolves with the exit code. */
function run(command, args, extra = {}) {
  const child = spawn(command, args, {
    cwd: root,
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...environment, ...extra },
  });
  return new Promise((done) => child.once('error', () => done(null)).once('exit', done));
}

/** A whole command that counts as one test: types of a folder, lint. */
async function oneTest(name, command, args) {
  console.log(`\n# ${name}`);
  const fromMs = performance.now();
  const status = await run(command, args);
  results.push({ name, status: status === 0 ? 'passed' : 'failed', tookMs: performance.now() - fromMs });
}

/** Says how long a part of the run took. */
async function part(name, work) {
  const fromMs = performance.now();
  await work();
  parts.push(`${name} ${formatTime(performance.now() - fromMs)}`);
}

function formatTime(ms) {
  return ms < 60_000
    ? `${(ms / 1000).toFixed(1)} s`
    : `${Math.floor(ms / 60_000)} min ${Math.round((ms % 60_000) / 1000)} s`;
}

function findTests(folder, found = []) {
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    if (entry.name === 'node_modules' || entry.name.startsWith('.')) continue;
    const path = join(folder, entry.name);
    if (entry.isDirectory()) findTests(path, found);
    else if (entry.name.endsWith('.test.ts')) found.push(path);
  }
  return found;
}

async function programs() {
  console.log('# programs');
  const status = await run(node, [join('test', 'programs.ts')]);
  results.push({
    name: 'programs: redis-server, redis-cli, mongod, chromium, servers of other versions',
    status: status === 0 ? 'passed' : strict ? 'failed' : 'skipped',
    reason: 'a program is missing, see above',
  });
}

async function types() {
  for (const [folder, name = folder] of [['shared'], ['electron', 'main and electron'], ['renderer']]) {
    await oneTest(`types of ${name}`, node, [join('node_modules', 'typescript', 'bin', 'tsc'), '-p', folder]);
  }
  await oneTest('lint', node, [join('node_modules', 'oxlint', 'bin', 'oxlint'), '--quiet']);
}

const hasFailed = ({ status }) => status === 'failed';
const MARKS = { passed: '✔', failed: '✖', skipped: '-' };

function runNode(title, files, lanes) {
  console.log(`\n# ${title}: ${files.length} files`);
  const onResult = ({ file, name, status, reason, tookMs = 0 }) =>
    console.log(
      `${MARKS[status]} ${basename(file, '.test.ts')}: ${name} (${formatTime(tookMs)})${reason ? `\n${reason}` : ''}`,
    );
  return runFiles(files, { ...lanes, execPath: node, cwd: root, env: environment, onResult });
}

async function nodeTests(title, files, lanes) {
  let counted = await runNode(title, files, lanes);
  const failed = counted.filter(hasFailed);
  const failedFiles = [...new Set(failed.map(({ file }) => file))];
  if (failedFiles.length > 0 && failedFiles.length <= MAX_SECOND_TRIES) {
    // Real servers and processes on a busy machine: a few files get one more try, alone. All of a file, since a test may build on those before it.
    const again = await runNode(`${title}, second try`, failedFiles, { lanes: 1 });
    for (const { file, name, reason } of failed)
      if (!again.some((test) => test.file === file && hasFailed(test)))
        secondTries.push({ name: `${file}: ${name}`, reason });
    counted = [...counted.filter(({ file }) => !failedFiles.includes(file)), ...again];
  }
  for (const { name, file, ...rest } of counted) results.push({ ...rest, name: `${file}: ${name}` });
}

/** A long file that begins last leaves a core idle. */
const LONGEST = [
  ...['proofs', 'lab/lab', 'redis/redis-nodes', 'mongo/mongo-members', 'redis/redis-sentinel', 'runs/notify'],
  ...['runs/schedules', 'runs/rehearsal', 'runs/lease', 'restore/backup-cut-over', 'mongo/mongo-without-majority'],
  'school/examples',
];

/** Every other test file runs with the unit tests, so that none is left out. */
const isIntegration = (file) => file.startsWith(join('test', 'integration'));
const isUnit = (file) => !isIntegration(file);

function longestFirst(tests) {
  const placeOf = (file) => LONGEST.indexOf(relative('test/integration', file).replace('.test.ts', '')) + 1 || Infinity;
  return tests.filter(isIntegration).toSorted((a, b) => placeOf(a) - placeOf(b) || 0);
}

async function endToEnd() {
  if (!existsSync(join(root, 'test', 'e2e', 'playwright.config.ts'))) return;
  console.log('\n# end to end');
  const report = join(scratch, 'e2e.json');
  const status = await run(
    node,
    [
      join('node_modules', 'playwright', 'cli.js'),
      'test',
      '-c',
      join('test', 'e2e', 'playwright.config.ts'),
      '--reporter=list,json',
    ],
    {
      PLAYWRIGHT_JSON_OUTPUT_NAME: report,
      PLAYWRIGHT_OUTPUT_DIR: process.env.PLAYWRIGHT_OUTPUT_DIR ?? join(scratch, 'e2e'),
    },
  );
  const before = results.length;
  if (existsSync(report)) collect(JSON.parse(readFileSync(report, 'utf8')).suites, []);
  const failed = results.slice(before).some((result) => result.status === 'failed');
  if (status !== 0 && !failed) results.push({ name: 'end to end: the runner itself', status: 'failed' });
}

function collect(suites, path) {
  for (const suite of suites) {
    const here = [...path, suite.title];
    for (const spec of suite.specs ?? []) {
      for (const test of spec.tests) {
        const status = test.status === 'skipped' ? 'skipped' : test.status === 'unexpected' ? 'failed' : 'passed';
        const reason = test.results.find(({ error }) => error)?.error.message;
        if (test.status === 'flaky') secondTries.push({ name: `e2e: ${[...here, spec.title].join(' › ')}`, reason });
        const note = test.annotations?.find((annotation) => annotation.type === 'skip')?.description;
        results.push({
          name: `e2e ${test.projectName}: ${[...here, spec.title].join(' › ')}`,
          status,
          reason: note ?? reason,
          tookMs: test.results.reduce((sum, { duration }) => sum + duration, 0),
        });
      }
    }
    collect(suite.suites ?? [], here);
  }
}

/** A process whose command line names the scratch folder outlived its test: that is a failure, and it is ended. */
function leftovers() {
  if (process.platform !== 'linux') return;
  const left = [];
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid)) {
    try {
      const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      if (words.includes(scratch)) left.push({ pid: Number(pid), words });
    } catch {
      continue; // ended while we looked
    }
  }
  for (const { pid, words } of left) {
    console.log(`left behind: ${pid} ${words.slice(0, 200)}`);
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      continue; // ended by itself
    }
  }
  results.push({ name: 'no process is left behind', status: left.length === 0 ? 'passed' : 'failed' });
}

try {
  const chosen = (part) => only.length === 0 || only.includes(part);
  const tests = findTests('.');
  // Downloads leave the processors idle. A unit test that needs a server waits for its download.
  const downloads = part('programs', programs);
  if (chosen('check')) await part('types and lint', types);
  if (chosen('unit') || chosen('check')) await part('unit', () => nodeTests('unit', tests.filter(isUnit), UNIT_LANES));
  await downloads;
  if (chosen('integration'))
    await part('integration', () => nodeTests('integration', longestFirst(tests), INTEGRATION_LANES));
  if (chosen('e2e')) await part('end to end', endToEnd);
  leftovers();
} finally {
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
}

if (strict && secondTries.length > ALLOWED_SECOND_TRIES)
  results.push({ name: `${secondTries.length} tests needed a second try, see below`, status: 'failed' });

const count = (status) => results.filter((result) => result.status === status).length;
console.log(`\n# slowest (${parts.join(', ')})`);
for (const { name, tookMs = 0 } of results
  .toSorted((a, b) => (b.tookMs ?? 0) - (a.tookMs ?? 0))
  .slice(0, SLOWEST_SHOWN))
  console.log(`${formatTime(tookMs).padStart(12)}  ${name}`);
console.log('');
for (const { name, reason } of results.filter((result) => result.status === 'skipped'))
  console.log(`skipped: ${name}${reason ? ` (${reason})` : ''}`);
// Often only the end of a long log is kept, so it says why.
for (const [word, tests] of Object.entries({ failed: results.filter(hasFailed), 'second try': secondTries }))
  for (const { name, reason } of tests)
    console.log([`${word}: ${name}`, ...(reason?.split('\n', LINES_OF_REASON) ?? [])].join('\n    '));
const skipped = count('skipped');
console.log(`${count('passed')} passed, ${count('failed')} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
process.exitCode = count('failed') > 0 ? 1 : 0;
