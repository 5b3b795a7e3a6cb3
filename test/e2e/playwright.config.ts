// End-to-end tests: user stories on the demo itself, in a real browser and, where a runtime can be had, in Electron.
// Each worker has a lab of real servers, which its stories share; a file's stories run in their order.

import { defineConfig } from 'playwright/test';
import { FULL_TAG, type Job } from '../runner/suites.ts';

/** `npm test` runs these in the browser. */
const MAIN_STORIES = /[\\/](?:first-look|arabic)\.spec\.ts$/;
/** `npm test` also runs this one story of timeline.spec.ts. */
const README_STORY = /the README’s story/;
/** The job `core` of the full suite runs these. */
const CORE_STORIES = /[\\/](?:crawl-states|mongo-runbooks|timeline|slot-map|backup|redis-failover)\.spec\.ts$/;
/** `npm run test:full` runs these in the desktop's window, which has the same pages, and all that are left in the browser. */
const IN_WINDOW = /[\\/](?:desktop[\w-]*|backup|redis-failover|schedules|slot-map)\.spec\.ts$/;

// One worker, which builds the shell once; and first, since it would otherwise go on alone at the end.
const desktop = { name: 'desktop', testMatch: IN_WINDOW, workers: 1 };
const main = {
  name: 'main',
  testMatch: [MAIN_STORIES, 'timeline.spec.ts'],
  grep: [/(?:first-look|arabic)\.spec\.ts/, README_STORY],
  grepInvert: FULL_TAG,
};
const core = { name: 'core', testMatch: CORE_STORIES, grepInvert: [FULL_TAG, README_STORY], workers: 1 };
const tagged = { name: 'tagged', testMatch: [MAIN_STORIES, CORE_STORIES], grep: FULL_TAG };
const others = { name: 'browser', testMatch: /\.spec\.ts$/, testIgnore: [MAIN_STORIES, CORE_STORIES, IN_WINDOW] };
const suite = process.env['MARSAD_TEST_SUITE'];
const hasJob = (job: Job): boolean => process.env['MARSAD_TEST_JOBS']?.split(',').includes(job) ?? true;
const full = [...(hasJob('stories') ? [desktop, tagged, others] : []), ...(hasJob('core') ? [core] : [])];

export default defineConfig({
  testDir: '.',
  outputDir: process.env['PLAYWRIGHT_OUTPUT_DIR'] ?? '../../test-results',
  workers: suite === 'full' ? 2 : 1,
  fullyParallel: false,
  // One patience for all stories: it costs time only where one fails.
  timeout: 720_000,
  expect: { timeout: 110_000 },
  use: { actionTimeout: 110_000 },
  forbidOnly: process.env['CI'] === 'true',
  reporter: 'list',
  projects: suite === 'quick' ? [main] : suite === 'full' ? full : [main, ...full],
});
