// Which test belongs to `npm test`, and which to `npm run test:full`. Each belongs to exactly one of them.
// The stories in the browser are divided in test/e2e/playwright.config.ts.

import { globSync, readFileSync } from 'node:fs';

export type Suite = 'quick' | 'full';

/** At the end of a test's name, it takes that test alone to the full suite. The name `*.full.test.ts` takes a whole file there. */
export const FULL_TAG = /@full\b/;
const FULL_FILE = /\.full\.test\.ts$/;

/** What Node's test runner needs to run the tests of a file that belong to the suite. */
export function filterOf(suite: Suite, file: string): { testNamePatterns?: RegExp[]; testSkipPatterns?: RegExp[] } {
  if (suite === 'quick') return { testSkipPatterns: [FULL_TAG] };
  return FULL_FILE.test(file) ? {} : { testNamePatterns: [FULL_TAG] };
}

/** The files that have tests of the suite, in the order in which they begin. */
export function testFilesOf(suite: Suite): string[] {
  const isInSuite = (file: string): boolean =>
    suite === 'quick'
      ? !FULL_FILE.test(file)
      : FULL_FILE.test(file) || / @full['`]|\bonServer\(/.test(readFileSync(file, 'utf8'));
  const placeOf = (file: string): number =>
    LONGEST.findIndex((pattern) => pattern.test(file)) + 1 || LONGEST.length + 1;
  return globSync('**/*.test.ts', { exclude: ['node_modules', 'dist', 'out'] })
    .map((file) => file.replaceAll('\\', '/'))
    .filter(isInSuite)
    .toSorted((a, b) => placeOf(a) - placeOf(b) || (a < b ? -1 : 1));
}

/**
 * The full suite in parts that run on machines of their own. A file belongs to the first job whose pattern matches, so no file is left
 * out. `.ci/run` runs `recovery` and `core`, and .github/workflows/test.yml the others.
 */
const JOB_PATTERNS = {
  // The longest lists of cases about backups. Shorter files and the proofs of `recovery` take the same paths.
  scenarios:
    /\/(?:stores\/(?:ownership|damaged-newest|missed-copies|excluded-collections)|offers-(?:redis|mongo)|revert-(?:redis-merge|flush|drop)|replay-scenes|slow-link|before-the-day)\.full\./,
  recovery: /^main\/backup\/|^test\/integration\/(?:backup|restore|revert|continuous)\/|\/proofs-recovery-/,
  core: /\/(?:cli|cli-runs|redis-slots|stray-keys|behaviours|readme|first-hour|alerts|harm-check|lease|runbook-files|loading|install|redis-ask|key-guards|proofs-core|masked-refresh|unmasked|slot-failovers|failover-killed|there-and-back|key-files|inventory|permissions|serve-metrics)\.full\.|^test\/integration\/(?:undo\/|team\/history\.)/,
  proofs: /\/proofs-/,
  stories: /\.spec\.ts$/,
  systems: /^/,
} as const;
export type Job = keyof typeof JOB_PATTERNS;
export const JOBS = Object.keys(JOB_PATTERNS) as Job[];

export const jobOf = (file: string): Job => JOBS.find((job) => JOB_PATTERNS[job].test(file))!;

/** A long file that begins last leaves a core idle. */
const LONGEST = [
  /proofs|failing-first-store/,
  /\/(?:bad-nights|unattended|total-loss|copy-keys|mongo-each-member|first-start|points|app-alerts|queues)\.full/,
  /\/(?:redis-nodes|mongo-(?:members|reindex|insight)|rehearsal|examples|shop-and-faults|apps|road|package)\.full/,
  /\/(?:offers-redis|revert-(?:redis-merge|flush|marks))\.full/,
  /\/(?:cli|redis-until|redis-acl|redis-rename-keys|backup-drill|backup-cut-over|before-the-day)\.full/,
  /\/(?:redis-sentinel|schedules|sign-in)\.full|\/(?:mongo|redis)-failover\.test/,
];

export const isIntegration = (file: string): boolean => file.startsWith('test/integration/');
