/** Stops or repeats the part of a video between `t` and `end` of the address. */

export interface ExcerptOptions {
  start_s?: number;
  end_s?: number;
  repeats(): boolean;
  /** Does not run for an excerpt that repeats. */
  onEnded(): void;
}

/** A shorter excerpt would repeat as fast as the browser can seek. */
const LENGTH_MIN_S = 1;
/** Browsers report the time only four times a second, so a timer takes over this close to the end. */
const APPROACH_S = 1;
/** The position of some browsers advances by whole frames. */
const CHECK_MS = 15;

/** Follows a media element until the returned function is called. A viewer who jumps beyond the end can watch the rest. */
export function playExcerpt(media: HTMLMediaElement, options: ExcerptOptions): () => void {
  const { start_s = 0, end_s = Infinity } = options;
  const stop_s = end_s >= start_s + LENGTH_MIN_S ? end_s : Infinity;
  const closed = new AbortController();
  let place: 'before' | 'stopped' | 'beyond' = 'before';
  let timer: ReturnType<typeof setTimeout> | undefined;

  function rewind(): void {
    place = 'before';
    media.currentTime = start_s + LENGTH_MIN_S <= media.duration ? start_s : 0;
  }

  function finish(): void {
    if (options.repeats()) {
      rewind();
      // If the browser refuses, the viewer has the button.
      media.play().catch(() => undefined);
    } else if (place !== 'stopped') {
      place = 'stopped';
      media.pause();
      options.onEnded();
    }
  }

  function check(): void {
    clearTimeout(timer);
    if (place !== 'before' || media.paused || media.seeking || media.ended) return;
    const left_s = stop_s - media.currentTime;
    if (left_s <= 0) finish();
    else if (left_s < APPROACH_S) timer = setTimeout(check, CHECK_MS);
  }

  const on = (name: string, listener: () => void): void => media.addEventListener(name, listener, { signal: closed.signal });
  on('timeupdate', check);
  on('ended', finish);
  on('seeking', () => (place = media.currentTime <= stop_s ? 'before' : 'beyond'));
  on('play', () => place === 'stopped' && !media.seeking && rewind());
  // The first player may have come this far already.
  if (media.ended) finish();
  return () => {
    closed.abort();
    clearTimeout(timer);
  };
}
