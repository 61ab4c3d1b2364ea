/** The menu entries that download captions in each format. */

import { Download } from 'lucide';
import type { MenuEntry } from '../../components/menu/Menu.svelte';
import { m } from '../../paraglide/messages';
import { getVideo } from '../../api/client';
import { textsOf, type TextKind, type Video } from '../../api/video';

const FORMATS = { txt: m.watch_download_text, srt: m.watch_download_srt, vtt: m.watch_download_vtt };

/** File systems allow 255 bytes, and a character has up to four. */
const TITLE_IN_NAME_CHARS_MAX = 50;

export function captionDownloads(video: Video, language: string): MenuEntry[] {
  return Object.entries(FORMATS).map(([extension, label]) => ({
    label: label(),
    icon: Download,
    onSelect: () => void downloadTexts(video, 'captions', language, extension),
  }));
}

export async function downloadTexts(known: Video, of: TextKind, language: string, extension: string): Promise<void> {
  // The known address may have expired.
  const video = await getVideo(known.id).catch(() => known);
  const caption = textsOf(video, of).find((one) => one.language === language);
  if (!caption) return;
  const href = caption.url.replace(/\.vtt(?=\?|$)/, `.${extension}`);
  // Browsers replace the characters that a file system forbids.
  const title = [...video.title].slice(0, TITLE_IN_NAME_CHARS_MAX).join('').trim() || video.id;
  const name = of === 'captions' ? title : `${title}.${of}`;
  Object.assign(document.createElement('a'), { href, download: `${name}.${language}.${extension}` }).click();
}
