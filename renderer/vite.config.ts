// Builds the renderer into dist/renderer. Nothing may be inlined: the page runs under a CSP without 'unsafe-inline' and data:.

import { defineConfig } from 'vite';
import react from '@vitejs/plugin-react';
import tailwind from '@tailwindcss/vite';

export default defineConfig({
  root: import.meta.dirname,
  base: './',
  plugins: [react(), tailwind()],
  build: {
    outDir: '../dist/renderer',
    emptyOutDir: true,
    license: { fileName: 'licenses.json' }, // for packages: the texts of what is bundled
    target: 'es2023',
    chunkSizeWarningLimit: 1000, // the default of 500 kB is meant for a network, and the page comes from this machine
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // What every start needs is two files instead of eighty, each of which is a round trip through the desktop's main process.
    rolldownOptions: {
      checks: { ineffectiveDynamicImport: false },
      output: {
        codeSplitting: {
          groups: [
            { name: 'libraries', test: /node_modules/, tags: ['$initial'] },
            { name: 'start', tags: ['$initial'] },
          ],
        },
      },
    },
  },
  server: { fs: { allow: ['..'] } },
});
