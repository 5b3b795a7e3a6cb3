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
    chunkSizeWarningLimit: 700, // the Arabic texts are one chunk, which is loaded only for that language
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
  },
  server: { fs: { allow: ['..'] } },
});
