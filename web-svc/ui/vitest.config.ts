import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vitest/config';
import { translations } from './translations.ts';

export default defineConfig({
  // Some tests import modules with runes.
  plugins: [translations(), svelte()],
  // Importing many modules takes long while the checks of the Rust code use all processors.
  test: { include: ['tests/unit/**/*.test.ts'], setupFiles: ['tests/unit/setup.ts'], environment: 'node', testTimeout: 60_000 },
});
