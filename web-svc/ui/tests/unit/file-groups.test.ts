import { expect, it } from 'vitest';
import { commonTitle, groupFiles } from '../../src/app/upload-page/collect/file-groups';

function group(paths: string[]) {
  const files = new Map(paths.map((path) => [new File([], path.split('/').pop() ?? ''), path]));
  const { groups, strayCaptions } = groupFiles([...files.keys()], files);
  const described = groups.map(({ folder, videos }) => ({
    folder,
    videos: videos.map(({ file, captions }) => [file.name, ...captions.map(({ language, kind }) => `${language} ${kind}`)].join(', ')),
  }));
  return { described, strayCaptions };
}

it('each outermost folder is a group in natural order, without its documents', () => {
  const { described } = group(['B/10.mp4', 'B/notes.pdf', 'B/2.mp4', 'B/.old/1.mp4', 'A/Week 10/a.mp4', 'A/Week 9/b.mp4', 'Plan.pptx']);
  expect(described).toEqual([
    { folder: 'A', videos: ['b.mp4', 'a.mp4'] },
    { folder: 'B', videos: ['2.mp4', '10.mp4'] },
    { folder: null, videos: ['Plan.pptx'] },
  ]);
});

it('captions go to the video with their name, one file per language', () => {
  const captions = ['1.srt', '1.en.forced.srt', '1.en.srt', '1.5.pt_BR.vtt', '1.5.hi.srt', '1.5.de.hi.srt', '1.7.srt', 'other/1.srt'];
  const { described, strayCaptions } = group(['1.mp4', '1.5.mp4', ...captions].map((name) => `A/${name}`));
  expect(described[0]?.videos).toEqual(['1.mp4, und subtitles, en subtitles', '1.5.mp4, de captions, hi subtitles, pt-br subtitles']);
  expect(strayCaptions).toHaveLength(3);
});

it('the words that all names begin with are the suggested title', () => {
  expect(commonTitle(['Cell biology - 1.mp4', 'Cell biology - 12.mp4'])).toBe('Cell biology');
  expect(commonTitle(['IMG_1.mov', 'IMG_2.mov'])).toBe('');
  expect(commonTitle(['Cells.mp4', 'Plants.mp4'])).toBe('');
});
