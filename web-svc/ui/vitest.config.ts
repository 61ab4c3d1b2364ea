import { readFileSync, readdirSync } from 'node:fs';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vitest/config';
import { translations } from './translations.ts';

/** Tests with mocks, or with the state of runes, change what later tests in the same process would see. */
const CHANGES_STATE = /\bvi\b|\bglobalThis\b|\.svelte'/;

const files = readdirSync(`${import.meta.dirname}/tests/unit`, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `tests/unit/${name}`);
const isolated = files.filter((file) => CHANGES_STATE.test(readFileSync(`${import.meta.dirname}/${file}`, 'utf8')));

export default defineConfig({
  // Some tests import modules with runes.
  plugins: [translations(), svelte()],
  test: {
    setupFiles: ['tests/unit/setup.ts'],
    environment: 'node',
    // Importing many modules takes long while the checks of the Rust code use all processors.
    testTimeout: 60_000,
    projects: [
      { extends: true, test: { name: 'isolated', include: isolated } },
      // Importing the messages takes far longer than the tests of a file.
      { extends: true, test: { name: 'shared', include: files, exclude: isolated, isolate: false } },
    ],
  },
});
