// `npm run pictures`: no test, but it needs the demo and the browser of the stories.

import { defineConfig } from 'playwright/test';
import stories from '../playwright.config.ts';

export default defineConfig({
  ...stories,
  outputDir: '../../../test-results',
  projects: [{ name: 'pictures', testMatch: 'take-pictures.ts' }],
});
