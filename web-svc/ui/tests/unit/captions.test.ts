import { afterEach, describe, expect, it, vi } from 'vitest';
import { captionName, inLanguage, languageName, languageOfFile, languages, preferred } from '../../src/api/captions/caption-names';
import type { Caption } from '../../src/api/video';
import { readTexts } from '../../src/library/captions/caption-texts';
import { changeLines, fileOf, newDraft } from '../../src/library/captions/editor/model/caption-draft';
import { CaptionChoice } from '../../src/video/player/captions/captions.svelte';
import { WatchedVideo } from '../../src/video/details/watched-video.svelte';

function caption(language: string, label: string | null = null): Caption {
  return { language, label, kind: 'subtitles', origin: 'uploaded', url: `/${language}.vtt` };
}

const ENGLISH = 'en';

describe('the name of captions', () => {
  it('is the name of the language, with the label where it says more', () => {
    expect(captionName(caption('pt-BR'), ENGLISH)).toBe('Brazilian Portuguese');
    expect(captionName(caption('de', 'Directors'), ENGLISH)).toBe('German (Directors)');
    expect(captionName(caption('de', 'German forced'), ENGLISH)).toBe('German forced');
    expect(captionName(caption('zh-Hans', 'Simplified'), ENGLISH)).toBe('Simplified Chinese');
  });

  it('is never empty, whatever the tag', () => {
    expect(languageName('und', ENGLISH)).toBe('Unknown language');
    expect(languageName('qaa', ENGLISH)).toBe('qaa');
    expect(languageName('not a tag', ENGLISH)).toBe('not a tag');
  });
});

it('the language of a file is in its name', () => {
  const known = languages(ENGLISH);
  expect(languageOfFile('film.pt-BR.srt', known)).toBe('pt-BR');
  expect(languageOfFile('Film_2026 (DE).vtt', known)).toBe('de');
  expect(languageOfFile('lecture-fr-CA.srt', known)).toBe('fr');
  expect(languageOfFile('film.zh-TW.srt', known)).toBe('zh-Hant');
  expect(languageOfFile('film.hi.srt', known)).toBe('hi');
  for (const english of ['en.vtt', 'en (1).vtt', 'en(1).vtt', 'film.en.sdh.srt', 'film.en.forced.srt', 'film.en.hi.srt']) {
    expect(languageOfFile(english, known), english).toBe('en');
  }
  expect(languageOfFile('Film.de (1).vtt', known)).toBe('de');
  for (const none of ['film.srt', 'de', 'Wie geht es weiter.srt', 'How it works.srt', 'how-it-works.srt', 'Wie geht es.srt', 'check-in.srt', 'film (1).srt']) {
    expect(languageOfFile(none, known), none).toBeUndefined();
  }
});

it('the form offers the language of the browser', () => {
  const offered = (tag: string): string | undefined => inLanguage(languages(ENGLISH), tag)?.language;
  expect(['zh-CN', 'zh-TW', 'pt-PT', 'es-ES', 'en-GB', 'tlh'].map(offered)).toEqual(['zh-Hans', 'zh-Hant', 'pt', 'es', 'en', undefined]);
});

it('captions are turned on in the language that was read last, else in one that the person reads, else in the first', () => {
  const offered = [caption('de'), caption('en'), caption('pt-BR')];
  expect(preferred(offered, 'pt-PT', ['en-GB', 'de'])?.language).toBe('pt-BR');
  expect(preferred(offered, null, ['fr', 'en-GB'])?.language).toBe('en');
  expect(preferred(offered, null, ['fr'])?.language).toBe('de');
  expect(preferred([], 'de', ['de'])).toBeUndefined();
});

describe('deleted captions', () => {
  const FILE = 'WEBVTT\n\n00:01.000 --> 00:02.000\nHello\n';
  let sent: [string, BodyInit | null | undefined][] = [];

  /** Answers like a server with one video. */
  function serve(file: () => Response): void {
    sent = [];
    vi.stubGlobal('fetch', (url: string, { method = 'GET', body }: RequestInit) => {
      if (method !== 'GET') sent.push([method, body]);
      if (method === 'DELETE') return new Response(null, { status: 204 });
      if (url.endsWith('.vtt')) return file();
      return Response.json({ state: 'ready', captions: [caption('de')], warnings: [] });
    });
  }

  afterEach(() => vi.unstubAllGlobals());

  it('can be restored', async () => {
    serve(() => new Response(FILE));
    const restore = await new WatchedVideo('a').deleteCaption(caption('de'));
    await restore();
    expect(sent.map(([method]) => method)).toEqual(['DELETE', 'PUT']);
    expect(await (sent[1]?.[1] as Blob).text()).toBe(FILE);
  });

  it('can be restored after the person has gone on to the video', async () => {
    serve(() => new Response(FILE));
    const form = new WatchedVideo('a');
    const restore = await form.deleteCaption(caption('de'));
    form.close();
    const page = new WatchedVideo('a');
    await restore();
    expect(page.video?.captions).toHaveLength(1);
  });

  it('stay on the server if their file cannot be read before', async () => {
    serve(() => new Response('Not now', { status: 503 }));
    await expect(new WatchedVideo('a').deleteCaption(caption('de'))).rejects.toThrow();
    expect(sent).toEqual([]);
  });
});

it.each([
  ['zh-TW', 'zh-Hant'],
  ['zh-HK', 'zh-Hant'],
  ['zh-CN', 'zh-Hans'],
  ['zh', 'zh-Hans'],
  ['sr-Latn-RS', 'sr-Latn'],
])('a person who reads %s gets captions in that script', (locale, language) => {
  const offered = ['und', 'zh-yue', 'zh-Hans', 'zh-Hant', 'sr', 'sr-Latn'].map((tag) => caption(tag));
  expect(preferred(offered, null, [locale])?.language).toBe(language);
  expect(preferred(offered.toReversed(), null, [locale])?.language).toBe(language);
});

it('captions stay on if the next episode names the variant of the language', () => {
  vi.stubGlobal('localStorage', { getItem: () => 'pt' });
  const choice = new CaptionChoice();
  choice.offer([caption('en'), caption('pt-BR')]);
  expect(choice.shown?.language).toBe('pt-BR');
  vi.unstubAllGlobals();
});

describe('corrected texts', () => {
  const FILE = [
    'WEBVTT - Flowers\nKind: captions',
    'STYLE\n::cue { color: lime }',
    'NOTE left --> right\nyellow pollen',
    'intro\n00:01.000 --> 00:03.500 line:0  align:start\nLook at the\nyellow pollen.',
    '1:00:04.000 --> 1:00:05.000\n<v Anna>Tom &amp; <i>Jerry</i></v>',
    '00:00:06.000 --> 00:00:07.000\nBye\n',
  ].join('\n\n');
  const TEXTS = ['Look at the\nyellow pollen.', 'Tom & Jerry', 'Bye'];
  const correct = (index: number, text: string, file = FILE): string => replaceTexts(file, TEXTS.with(index, text));

  function replaceTexts(file: string, texts: string[]): string {
    return fileOf(changeLines(newDraft({ file }), readTexts(file).map(({ key }, i) => [key, { text: texts[i] }])));
  }

  it('are what people read', () => {
    expect(readTexts(FILE)).toMatchObject(TEXTS.map((text, i) => ({ text, start_ms: [1_000, 3_604_000, 6_000][i] })));
    expect(readTexts('WEBVTT\n\n00:01.000 --> 00:02.000\n\n00:02.000 --> 00:03.000\n<i></i>\n')).toEqual([]);
  });

  it.each([['LF', '\n'], ['CRLF', '\r\n'], ['CR', '\r']])('leave the rest of a file with %s byte for byte', (_, lineEnd) => {
    const file = FILE.replaceAll('\n', lineEnd);
    expect(replaceTexts(file, TEXTS)).toBe(file);
    expect(correct(0, 'Look at the\norange pollen.', file)).toBe(file.replace('yellow pollen.', 'orange pollen.'));
  });

  it('keep tags and references', () => {
    expect(correct(1, 'Tim & Jerry')).toBe(FILE.replace('Tom', 'Tim'));
    expect(correct(1, 'Tom & Jerry Mouse')).toBe(FILE.replace('Jerry', 'Jerry Mouse'));
    expect(correct(1, 'Oh, Tom & Jerry')).toBe(FILE.replace('Tom', 'Oh, Tom'));
    expect(correct(1, 'Spike')).toContain('<v Anna>Spike<i></i></v>');
  });

  it('leave each speaker their words if both have a correction', () => {
    const file = 'WEBVTT\n\n00:01.000 --> 00:02.000\n<v A>Is it Jon?</v>\n<v B>Yes, <i>Jon</i>.</v>';
    expect(replaceTexts(file, ['Is it Dr Wu?\nYes, Dr Wu.'])).toBe(file.replaceAll('Jon', 'Dr Wu'));
  });

  it('cannot break the file', () => {
    expect(correct(2, '\n\nBye <b>\n \n\n--> 🐝\n')).toBe(FILE.replace('Bye', 'Bye &lt;b&gt;\n--&gt; 🐝'));
    expect(replaceTexts('WEBVTT\n\n00:01.000 --> 00:02.000\na > b', ['a --> b'])).toContain('\na --&gt; b');
  });

  it('remove a cue that is empty', () => {
    expect(correct(0, ' \n')).toBe(FILE.replace(/intro[^]*?\n\n/, ''));
    expect(readTexts(correct(2, '')).map(({ text }) => text)).toEqual(TEXTS.slice(0, 2));
  });
});

it("prefers a person's regional captions to automatic ones", () => {
  const offered = [{ ...caption('en'), automatic: true }, caption('en-GB')];
  expect(preferred(offered, null, ['en-US'])?.language).toBe('en-GB');
  expect(preferred(offered, 'en', ['en-US'])?.language).toBe('en');
});
