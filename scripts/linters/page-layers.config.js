// Enforces the direction of the page's imports. Unlike eslint.config.js, this also covers the files in ignored.txt.
import boundaries from 'eslint-plugin-boundaries';
import svelte from 'eslint-plugin-svelte';
import { defineConfig } from 'eslint/config';
import ts from 'typescript-eslint';

const SOURCES = 'web-svc/ui/src';
const CODE = '**/*.{js,mjs,cjs,ts,mts,cts,svelte}';

/** From the bottom to the top. A file may import from its own folder and from earlier ones. */
const FOLDERS = [
  'paraglide',
  'utilities',
  'api',
  'components',
  ...layer('video', 'audience lists cards player slides details status file-sender'),
  ...layer('library', 'channels statistics sharing actions search comments captions replace guest live collections assignments'),
  ...layer('site', 'mail second-factor settings entrance lti account people machines notices webhooks help'),
  ...layer('app', 'watch edit cut collection channel home studio upload-page record embed shell course start'),
];

export default defineConfig(
  { files: [CODE], extends: [ts.configs.base] },
  svelte.configs.base,
  { files: ['**/*.svelte', '**/*.svelte.ts'], languageOptions: { parserOptions: { parser: ts.parser } } },
  {
    // ESLint cannot parse styles and images. It reads them as empty files, and checks only their folder.
    files: ['**/*.*'],
    ignores: [CODE],
    processor: { preprocess: () => [''], postprocess: (messages) => messages.flat() },
  },
  {
    plugins: { boundaries },
    settings: {
      'boundaries/elements': FOLDERS.map((folder) => ({ type: folder, pattern: `${SOURCES}/${folder}`, partialMatch: false })),
      'import/resolver': { node: { extensions: ['.ts', '.js', '.d.ts'] } },
    },
    rules: {
      // This rule would let a comment in the markup turn the other rules off.
      'svelte/comment-directive': 'off',
      'boundaries/no-unknown-files': 'error',
      'boundaries/no-unknown-dependencies': 'error',
      'boundaries/dependencies': [
        'error',
        {
          default: 'disallow',
          message: 'This import points upwards. See "Layers" in web-svc/ui/README.md',
          policies: FOLDERS.map((folder, index) => ({
            from: { element: { type: folder } },
            allow: { to: { element: { type: FOLDERS.slice(0, index + 1) } } },
          })),
        },
      ],
    },
  },
);

function layer(name, features) {
  return features.split(' ').map((feature) => `${name}/${feature}`);
}
