import { expect, it } from 'vitest';
import { captionName, preferred } from '../../src/api/captions/caption-names';
import type { Caption } from '../../src/api/video';

function caption(language: string, label: string | null = null): Caption {
  return { language, label, kind: 'subtitles', origin: 'embedded', url: `/${language}.vtt` };
}

it('further tracks of a file are named by their language and label', () => {
  expect(captionName(caption('it-x-2', 'Commento'), 'en')).toBe('Italian (Commento)');
  expect(captionName(caption('und', 'Suomi'), 'en')).toBe('Suomi');
  expect(captionName(caption('und-x-2', 'Svenska'), 'en')).toBe('Svenska');
  expect(captionName(caption('und-x-3'), 'en')).toBe('Unknown language');
});

it('the main track of a language is preferred to a further one', () => {
  expect(preferred([caption('zh-Hans'), caption('zh-x-2')], null, ['zh-CN'])?.language).toBe('zh-Hans');
});
