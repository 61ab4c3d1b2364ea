import { paraglideVitePlugin } from '@inlang/paraglide-js';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';
import { GROUPS, withoutUnusedDialog } from './chunks.ts';
import { compression } from './compression.ts';
import { headStart } from './head-start.ts';
import { MANUAL, manual } from './manual.ts';
import { translations } from './translations.ts';

/** `npm run dev` uses this web-svc. In production, web-svc serves the page itself. */
const server = process.env.TRITON_URL ?? 'http://127.0.0.1:8080';

export default defineConfig({
  plugins: [
    paraglideVitePlugin({ project: './project.inlang', outdir: './src/paraglide', emitReadme: false }),
    translations(),
    manual(),
    svelte(),
    withoutUnusedDialog(),
    headStart(),
    compression(),
  ],
  build: {
    target: ['es2022', 'safari17'],
    // web-svc embeds dist/ and lets browsers cache assets for ever, so every asset name contains its hash.
    // Nothing is inlined as a data: URL that a content security policy would have to allow.
    assetsDir: 'assets',
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 1100,
    // The licences of bundled packages have to be published with them.
    license: { fileName: 'licenses.md' },
    modulePreload: { polyfill: false },
    rolldownOptions: { output: { codeSplitting: { groups: GROUPS } } },
  },
  server: {
    fs: { allow: ['.', MANUAL] },
    proxy: { '/api': server, '/media': server, '/g': server, '/manifest.webmanifest': server, '/app-icon.svg': server },
  },
});
