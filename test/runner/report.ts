// What a run prints: a line for each file as it ends, and at the end all that was skipped or failed, with the reason.

export interface Result {
  readonly file: string;
  readonly name: string;
  readonly status: 'passed' | 'failed' | 'skipped';
  readonly reason?: string | undefined;
}

/** What continuous integration may leave out. Any other skip fails there. */
const ALLOWED_SKIPS: readonly { readonly reason: RegExp; readonly why: string }[] = [
  { reason: /^this machine has no (?:IPv6|other address)$/, why: 'the network of a container is not ours to choose' },
  { reason: /^wine: it takes Wine /, why: 'the Wine of Debian 12 is too old to start Node 24' },
  { reason: /^MARSAD_REDIS_MODULES names no /, why: 'no test downloads a third party’s copy of the modules' },
  { reason: /: (?:Celery takes Python 3|npm’s registry does not have the libraries)/, why: 'no lock file holds them' },
];

const SLOWEST_SHOWN = 10;
const LINES_OF_REASON = 25;

/** In continuous integration a test that has not run is a failure, unless the list above excuses it. */
export function judged(result: Result, isCi: boolean): Result {
  const { status, reason = '' } = result;
  if (!isCi || status !== 'skipped' || ALLOWED_SKIPS.some((skip) => skip.reason.test(reason))) return result;
  return {
    ...result,
    status: 'failed',
    reason: `Skipped, which CI allows only for ALLOWED_SKIPS in test/runner/report.ts: ${reason || 'no reason was given'}`,
  };
}

export interface Report {
  /** So many more calls of `add` will come. */
  expect(count: number): void;
  /** One file, or one command such as the linter, is over. */
  add(file: string, results: readonly Result[], tookMs: number): void;
  hasFailed(): boolean;
  isEmpty(): boolean;
  /** Ends with `N passed, N failed` alone on a line. */
  close(): void;
}

export function createReport({ isCi, beganMs }: { readonly isCi: boolean; readonly beganMs: number }): Report {
  const all: Result[] = [];
  const times: { readonly file: string; readonly tookMs: number }[] = [];
  let expected = 0;
  return {
    expect: (count) => void (expected += count),
    add(file, given, tookMs) {
      const results = given.map((result) => judged(result, isCi));
      all.push(...results);
      times.push({ file, tookMs });
      const failed = having('failed', results);
      const mark = failed.length > 0 ? '✖' : having('passed', results).length > 0 ? '✔' : '-';
      const progress = `${minutes(Date.now() - beganMs)} ${`${times.length}/${expected}`.padStart(7)}`;
      console.log(`${progress} ${mark} ${file} (${counts(results)}, ${(tookMs / 1000).toFixed(1)} s)`);
      for (const { name, reason } of failed) console.log(`failed: ${name}\n${reason ?? ''}`);
    },
    hasFailed: () => having('failed', all).length > 0,
    isEmpty: () => all.length === 0,
    close() {
      console.log('\nThe slowest:');
      for (const { file, tookMs } of times.toSorted((a, b) => b.tookMs - a.tookMs).slice(0, SLOWEST_SHOWN))
        console.log(`${minutes(tookMs)} ${file}`);
      console.log('');
      for (const [reason, skipped] of Map.groupBy(having('skipped', all), (result) => result.reason)) {
        console.log(`${skipped.length} skipped: ${reason ?? 'not for this system'}`);
        for (const { file, name } of skipped) console.log(`    ${file}: ${name}`);
      }
      // Often only the end of a long log is kept, so it says why once more.
      for (const { file, name, reason } of having('failed', all))
        console.log([`failed: ${file}: ${name}`, ...(reason?.split('\n', LINES_OF_REASON) ?? [])].join('\n    '));
      console.log(`It took ${minutes(Date.now() - beganMs).trim()}.\n${counts(all, { withZero: true })}`);
    },
  };
}

function having(status: Result['status'], results: readonly Result[]): readonly Result[] {
  return results.filter((result) => result.status === status);
}

function counts(results: readonly Result[], { withZero = false } = {}): string {
  return (['passed', 'failed', 'skipped'] as const)
    .map((status) => ({ status, count: having(status, results).length }))
    .filter(({ status, count }) => count > 0 || (withZero && status !== 'skipped'))
    .map(({ status, count }) => `${count} ${status}`)
    .join(', ');
}

function minutes(ms: number): string {
  const seconds = Math.round(ms / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`.padStart(5);
}
