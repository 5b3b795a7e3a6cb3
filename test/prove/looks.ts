// Shows that the screens look as they did at another commit. A real console answers once; then pictures are taken of the page of that
// commit and of the present one, in both languages, themes and widths, and compared by the test runner.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '../../main/lab/programs/programs.ts';
import { ensureRendererBuilt } from '../../main/cli/repository.ts';
import { createPrinter } from '../../main/terminal/printer.ts';
import { needGit, needProgram } from '../fixtures/systems/needs.ts';
import type { ProofOptions, ProofResult } from './proof.ts';
import { PLACES } from './looks/places.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const FOLDER = join(ROOT, 'dist', 'looks');
const RECORDINGS = join(FOLDER, 'recordings');
const SOURCES = ['renderer', 'shared', 'assets', 'docs', 'CHANGELOG.md', 'package.json', 'tsconfig.json'];
const DIFFERENCES = join(FOLDER, 'differences');

/**
 * `count`: in how many looks, of eight; two differ in everything already. `only`: places, or how they begin, with commas between. `against`: the
 * commit.
 */
export async function prove(count: number, { only = '', against = 'HEAD' }: ProofOptions = {}): Promise<ProofResult> {
  await needGit();
  await needProgram('Chromium', findProgram('chromium'));
  const commit = run('git', ['rev-parse', '--short', against]).trim();
  const places = Object.keys(PLACES).filter((name) => only.split(',').some((start) => name.startsWith(start)));
  // Other tests may be serving the present page, so it is built only where it is out of date.
  await ensureRendererBuilt(createPrinter({ isJson: false, stdout: process.stdout, stderr: process.stderr }));
  const unrecorded = (): string[] => places.filter((name) => !existsSync(join(RECORDINGS, `${name}.json`)));
  if (unrecorded().length > 0) runPlaywright('record', { places: unrecorded() });
  if (unrecorded().length > 0) throw new Error(`Not recorded, try again: ${unrecorded().join(', ')}`);

  const pictures = join(FOLDER, commit, 'pictures');
  const taken = (name: string): number =>
    existsSync(join(pictures, name)) ? readdirSync(join(pictures, name)).length : 0;
  const untaken = places.filter((name) => taken(name) < count);
  if (untaken.length > 0)
    runPlaywright('pictures', { page: pageOf(commit), pictures, places: untaken, count }, '--update-snapshots=all');
  const results = runPlaywright('pictures', { page: join(ROOT, 'dist', 'renderer'), pictures, places, count });

  const rows = results.flatMap(({ title, errors }) => {
    if (errors.length === 0) return [];
    const pixels = errors.map((error) => Number(/(\d+) pixels/.exec(error)?.[1]));
    if (pixels.some(Number.isNaN))
      return [[title, String(errors.length), errors.find((error) => !/pixels/.test(error))!.split('\n')[0]!]];
    return [[title, String(errors.length), String(Math.max(...pixels))]];
  });
  return {
    rows: [['place', 'pictures', 'pixels at most'], ...rows],
    closing: `${results.length - rows.length} of ${places.length} places look as at ${commit}; the rest is in ${DIFFERENCES}.`,
    holds: places.length > 0 && rows.length === 0 && results.length === places.length,
  };
}

/** The built page of a commit, with the packages of today. */
function pageOf(commit: string): string {
  const source = join(FOLDER, commit);
  if (!existsSync(join(source, 'dist', 'renderer'))) {
    mkdirSync(source, { recursive: true });
    const archive = join(source, 'source.tar');
    run('git', ['archive', '-o', archive, commit, ...SOURCES]);
    run('tar', ['-xf', archive, '-C', source]);
    build(source);
  }
  return join(source, 'dist', 'renderer');
}

function build(folder: string): void {
  const config = join(folder, 'renderer', 'vite.config.ts');
  run(process.execPath, [
    join(ROOT, 'node_modules/vite/bin/vite.js'),
    'build',
    '--config',
    config,
    '--logLevel',
    'warn',
  ]);
}

interface Shown {
  readonly page: string;
  readonly pictures: string;
  readonly places: readonly string[];
  readonly count: number;
}

interface Suite {
  readonly suites?: readonly Suite[];
  readonly specs?: readonly {
    readonly title: string;
    readonly tests: readonly { readonly results: readonly { readonly errors: readonly { message: string }[] }[] }[];
  }[];
}

function runPlaywright(
  project: string,
  { page, pictures, places, count = 0 }: Partial<Shown>,
  ...more: readonly string[]
) {
  const report = join(FOLDER, 'report.json');
  rmSync(report, { force: true });
  const config = join(import.meta.dirname, 'looks', 'playwright.config.ts');
  const command = [join(ROOT, 'node_modules/playwright/cli.js'), 'test', '-c', config, `--project=${project}`];
  spawnSync(process.execPath, [...command, '--reporter=line,json', ...more], {
    cwd: ROOT,
    stdio: ['ignore', 2, 2],
    env: {
      ...process.env,
      PLAYWRIGHT_JSON_OUTPUT_NAME: report,
      LOOKS_RECORDINGS: RECORDINGS,
      LOOKS_DIFFERENCES: DIFFERENCES,
      LOOKS_COUNT: String(count),
      ...(page !== undefined && { LOOKS_PAGE: page }),
      ...(pictures !== undefined && { LOOKS_PICTURES: pictures }),
      ...(places !== undefined && { LOOKS_PLACES: places.join() }),
    },
  });
  const results: { readonly title: string; readonly errors: readonly string[] }[] = [];
  const collect = ({ suites = [], specs = [] }: Suite): void => {
    for (const { title, tests } of specs)
      results.push({ title, errors: tests.flatMap((test) => test.results.at(-1)?.errors ?? []).map((e) => e.message) });
    suites.forEach(collect);
  };
  collect(JSON.parse(readFileSync(report, 'utf8')) as Suite);
  return results;
}

function run(command: string, words: readonly string[]): string {
  const { status, stdout } = spawnSync(command, words, { cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'] });
  if (status !== 0) throw new Error(`${command} ${words.join(' ')} ended with ${status}`);
  return stdout.toString();
}
