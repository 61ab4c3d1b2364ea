/** Carries out actions on the player, and says in a word what was done. */

import { formatDuration, formatPercent } from '../../../utilities/format';
import { m } from '../../../paraglide/messages';
import { neighbourStart_s, type Chapter } from '../chapters';
import { belongsToControl, type PlayerAction } from './shortcuts';

/** The text to flash over the picture, or null if the picture itself tells. */
export function perform(action: PlayerAction, media: HTMLVideoElement, controller: HTMLElement, chapters: Chapter[] = []): string | null {
  switch (action.do) {
    case 'toggle-play':
      request(controller, media.paused ? 'mediaplayrequest' : 'mediapauserequest');
      return media.paused ? m.player_pause() : m.player_play();
    case 'seek-by':
      seekTo(media, media.currentTime + action.seconds);
      return m.player_seconds({ sign: action.seconds > 0 ? '+' : '−', count: Math.abs(action.seconds) });
    case 'seek-to':
    case 'seek-to-edge': {
      const [start, end] = seekable(media);
      seekTo(media, start + (end - start) * action.share);
      return formatDuration(media.currentTime * 1000);
    }
    case 'seek-to-time':
      seekTo(media, action.time_s);
      return null;
    case 'go-to-chapter': {
      const start_s = neighbourStart_s(chapters, media.currentTime, action.step);
      if (start_s === null) return null;
      seekTo(media, start_s);
      return chapters.find((chapter) => chapter.start_ms === start_s * 1000)?.title ?? null;
    }
    case 'volume-by': {
      if (media.muted && action.share < 0) return m.player_mute();
      const volume = Math.min(1, Math.max(0, media.volume + action.share));
      request(controller, 'mediavolumerequest', volume);
      return m.player_volume({ share: formatPercent(volume + 0.001) });
    }
    case 'toggle-mute':
      request(controller, media.muted || media.volume === 0 ? 'mediaunmuterequest' : 'mediamuterequest');
      return media.muted ? m.player_mute() : m.player_unmute();
    case 'toggle-pip':
      request(controller, document.pictureInPictureElement ? 'mediaexitpiprequest' : 'mediaenterpiprequest');
      return null;
    case 'toggle-fullscreen':
      request(controller, document.fullscreenElement ? 'mediaexitfullscreenrequest' : 'mediaenterfullscreenrequest');
      return null;
    default:
      return null;
  }
}

/** Pauses, and shows the next or the previous frame. */
export function stepFrame(media: HTMLVideoElement, step: 1 | -1, frame_s: number): void {
  media.pause();
  // In the middle of a frame, rounding cannot lead to its neighbour.
  seekTo(media, (Math.floor(media.currentTime / frame_s) + step + 0.5) * frame_s);
}

/** True when a key press is meant for what has the focus, for example a text field or an open menu. */
export function isForFocusedControl(event: KeyboardEvent): boolean {
  // The timeline's own step is a hundredth of the video, which can be anything from a frame to a minute.
  if (event.target instanceof Element && event.target.matches('media-time-range')) return false;
  return event.composedPath().some((node) => {
    if (!(node instanceof Element)) return false;
    if (node instanceof HTMLElement && node.isContentEditable) return true;
    const type = node.getAttribute('type') ?? '';
    return belongsToControl(node.tagName, type, node.getAttribute('role') ?? '', event.key);
  });
}

function seekTo(media: HTMLVideoElement, time_s: number): void {
  const [start, end] = seekable(media);
  media.currentTime = Math.min(end, Math.max(start, time_s));
}

function seekable(media: HTMLVideoElement): [number, number] {
  const ranges = media.seekable;
  if (ranges.length > 0) return [ranges.start(0), ranges.end(ranges.length - 1)];
  return [0, Number.isFinite(media.duration) ? media.duration : 0];
}

function request(controller: HTMLElement, name: string, detail?: unknown): void {
  controller.dispatchEvent(new CustomEvent(name, { composed: true, bubbles: true, detail }));
}
