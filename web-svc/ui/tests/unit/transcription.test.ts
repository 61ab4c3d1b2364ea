/** The languages of automatic captions. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SPOKEN_LANGUAGES } from '../../src/api/captions/transcription';

it('the page offers the languages that the server transcribes', () => {
  const { components } = JSON.parse(readFileSync('../../openapi/web.json', 'utf8'));
  expect(SPOKEN_LANGUAGES).toEqual(components.schemas.NewTranscription.properties.language.enum);
});
