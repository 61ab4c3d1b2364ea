/** Sorts chosen files into folders and natural order, and gives each video the captions beside it. Pure. */

import type { NewCaption } from '../../../api/library/captions-and-poster';
import { titleFromFileName } from '../../../video/file-sender/file-title';
import { isCaptionFile, isHiddenName, mayBeVideo } from '../../../video/file-sender/dropped-files';

export interface ChosenVideo {
  file: File;
  captions: NewCaption[];
}

export interface FileGroup {
  /** The name of the outermost folder. Null for files that came without one. */
  folder: string | null;
  videos: ChosenVideo[];
}

export interface GroupedFiles {
  groups: FileGroup[];
  /** The paths of caption files that fit no video, or whose video has others in that language. */
  strayCaptions: string[];
  /** The paths of the files in folders that are neither videos nor captions. */
  others: string[];
}

const collator = new Intl.Collator(undefined, { numeric: true });

/** `2 Cells` comes before `10 Plants`. */
export function compareNaturally(a: string, b: string): number {
  return collator.compare(a, b);
}

/** `paths` has the paths of dropped files. Files from the folder picker know their own. */
export function groupFiles(files: File[], paths = new Map<File, string>()): GroupedFiles {
  const located = files.map((file) => ({ file, path: (paths.get(file) ?? (file.webkitRelativePath || file.name)).normalize() }));
  // Folders also contain documents. A file that somebody chose by itself gets a row that says what is wrong.
  const visible = located.filter(({ path }) => !path.split('/').slice(1).some(isHiddenName));
  const others = visible.filter((one) => !isWanted(one)).map(({ path }) => path);
  const wanted = visible.filter(isWanted).map((one) => ({ ...one, stem: withoutExtension(one.path) }));
  wanted.sort((a, b) => compareNaturally(a.stem, b.stem));
  const groups = new Map<string | null, ChosenVideo[]>();
  const byName = new Map<string, ChosenVideo>();
  for (const { file, path } of wanted.filter(({ file }) => !isCaptionFile(file.name))) {
    const video = { file, captions: [] };
    const folder = path.includes('/') ? path.slice(0, path.indexOf('/')) : null;
    if (!groups.has(folder)) groups.set(folder, []);
    groups.get(folder)?.push(video);
    for (const name of [path, withoutExtension(path)]) byName.set(name.toLowerCase(), video);
  }
  // In this order, `NAME.en.srt` wins over `NAME.en.forced.srt`.
  const strays = wanted.filter(({ file, path }) => isCaptionFile(file.name) && !attach(file, path, byName));
  return { groups: [...groups].map(([folder, videos]) => ({ folder, videos })), strayCaptions: strays.map(({ path }) => path), others };
}

function isWanted({ file, path }: { file: File; path: string }): boolean {
  return !path.includes('/') || mayBeVideo(file.name) || file.type.startsWith('video/') || isCaptionFile(file.name);
}

function withoutExtension(path: string): string {
  return path.replace(/\.[^./]*$/, '');
}

/** Gives `NAME.en.forced.srt` to the video with the longest name that fits. Returns false if no video takes it. */
function attach(file: File, path: string, byName: Map<string, ChosenVideo>): boolean {
  const parts = withoutExtension(path).toLowerCase().split('.');
  for (let end = parts.length; end > 0; end -= 1) {
    const video = byName.get(parts.slice(0, end).join('.'));
    const words = parts.slice(end);
    // `Lesson 1.2.srt` does not belong to `Lesson 1.mp4`.
    if (!video || /^\d/.test(words[0] ?? '')) continue;
    const caption = describe(file, words);
    if (video.captions.some(({ language }) => language === caption.language)) return false;
    video.captions.push(caption);
    return true;
  }
  return false;
}

function describe(file: File, words: string[]): NewCaption {
  const place = words.findIndex((word) => /^[a-z]{2,3}([-_][a-z\d]{2,4})*$/.test(word) && !['sdh', 'cc'].includes(word));
  const language = words[place]?.replace(/-orig$/, '').replaceAll('_', '-') ?? 'und';
  // After a language, `hi` means "hearing impaired" and not Hindi.
  const describesSounds = words.some((word, index) => index !== place && ['sdh', 'cc', 'hi'].includes(word));
  return { file, language, label: '', kind: describesSounds ? 'captions' : 'subtitles' };
}

/** The words with which all names begin, as a title for their collection. */
export function commonTitle(names: string[]): string {
  const [first = [], ...others] = names.map((name) => titleFromFileName(name).split(' '));
  const end = first.findIndex((word, index) => others.some((words) => words[index] !== word));
  const title = first.slice(0, end < 0 ? undefined : end).join(' ');
  return /^(img|vid|pxl|mov|mvi|dsc)\b/i.test(title) ? '' : title.replace(/[\s,:–-]+$/, '');
}
