import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import type { Video } from '../../../api/video';

declare global {
  interface Window {
    /** On the watch page, for tests and for the console: what plays, and where. */
    triton?: { player: shaka.Player | null; video: HTMLVideoElement };
    /** Set by early-requests.js if a visit begins on the watch page. Null stands for a request that failed or was not sent. */
    earlyAnswers?: { video: Promise<Video | null>; manifest: Promise<string | null> };
  }
}

export {};
