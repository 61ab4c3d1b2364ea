/** Reads the captions that a media element would draw. The browser still parses and times them. */

interface SafariMedia extends HTMLVideoElement {
  webkitPresentationMode?: string;
}

export interface ShownCue {
  cue: VTTCue;
  language: string;
}

const TRACK_EVENTS = ['change', 'addtrack', 'removetrack'];
const MEDIA_EVENTS = ['timeupdate', 'seeked', 'emptied'];
const PRESENTATION_EVENTS = ['webkitpresentationmodechanged', 'webkitbeginfullscreen', 'webkitendfullscreen'];
/** The classes to which WebVTT gives a colour. */
const COLOURS = ['white', 'lime', 'cyan', 'red', 'yellow', 'magenta', 'blue'];

/** Reports the cues after each change, until the returned function is called. */
export function followCues(media: HTMLVideoElement, report: (cues: ShownCue[]) => void): () => void {
  const stop = new AbortController();
  const options = { signal: stop.signal };
  let last = '';

  function read(): void {
    const tracks = [...media.textTracks].filter(({ kind }) => kind === 'subtitles' || kind === 'captions');
    for (const track of tracks) track.addEventListener('cuechange', read, options);
    const shown = tracks.filter(({ mode }) => mode === 'showing').flatMap(activeCuesOf);
    const content = JSON.stringify(shown.map(({ cue, language }) => [language, cue.startTime, cue.text]));
    if (content !== last) report(shown);
    last = content;
  }

  for (const name of TRACK_EVENTS) media.textTracks.addEventListener(name, read, options);
  for (const name of MEDIA_EVENTS) media.addEventListener(name, read, options);
  read();
  return () => stop.abort();
}

/**
 * Marks the element while the page draws its captions, until the returned function is called. Safari's picture in picture and the
 * full screen of iPhones show nothing of the page, so the browser draws them there.
 */
export function markWhileInPage(media: SafariMedia): () => void {
  const mark = (): void => void media.toggleAttribute('data-own-captions', (media.webkitPresentationMode ?? 'inline') === 'inline');
  for (const name of PRESENTATION_EVENTS) media.addEventListener(name, mark);
  mark();
  return () => {
    for (const name of PRESENTATION_EVENTS) media.removeEventListener(name, mark);
    media.removeAttribute('data-own-captions');
  };
}

/** The text with its markup. Classes are removed, because a file could name those of the page. */
export function contentOf(cue: VTTCue): DocumentFragment {
  const content = cue.getCueAsHTML();
  for (const element of content.querySelectorAll<HTMLElement>('[class]')) {
    const colour = COLOURS.find((name) => element.classList.contains(name));
    if (colour) element.style.color = `var(--caption-colour, ${colour})`;
    element.removeAttribute('class');
  }
  return content;
}

function activeCuesOf({ activeCues, language }: TextTrack): ShownCue[] {
  const cues = [...(activeCues ?? [])] as VTTCue[];
  return cues.filter(({ text }) => text !== '').map((cue) => ({ cue, language }));
}
