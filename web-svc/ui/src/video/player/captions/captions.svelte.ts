/** Which captions a media element shows. */

import { inLanguage, preferred, rememberedLanguage, rememberLanguage } from '../../../api/captions/caption-names';
import type { Caption } from '../../../api/video';
import { m } from '../../../paraglide/messages';

/** Marks the captions of a broadcast, whose language the page does not know. */
export const LIVE_LANGUAGE = 'und-x-live';

/** The entry for the captions of a broadcast. They have no file. */
export function liveCaption(): Caption {
  return { language: LIVE_LANGUAGE, label: m.player_live_captions(), kind: 'subtitles', origin: 'uploaded', automatic: false, etag: '', url: '' };
}

export class CaptionChoice {
  /** The language in which the person wants captions, also if this video has none; null if they are off. */
  #preferredLanguage: string | null = $state(rememberedLanguage());
  #last: string | null = this.#preferredLanguage;
  #captions: Caption[] = $state.raw([]);
  /** The person has picked the live captions, although there may be others in the preferred language. */
  #prefersLive = $state(false);
  #hadLive = false;
  #media: HTMLVideoElement | null = null;

  /** The captions that are shown. Live captions stand in for any language. */
  readonly shown: Caption | undefined = $derived.by(() => {
    if (this.#preferredLanguage === null) return undefined;
    const live = this.#find(LIVE_LANGUAGE);
    const written = this.#find(this.#preferredLanguage);
    return this.#prefersLive ? (live ?? written) : (written ?? live);
  });

  /** Follows an element until the returned function is called: the browser's own menus change its tracks, too. */
  attach(media: HTMLVideoElement): () => void {
    const tracks = media.textTracks;
    const changed = (): void => this.#read();
    const apply = (): void => this.#apply();
    this.#media = media;
    tracks.addEventListener('change', changed);
    tracks.addEventListener('addtrack', apply);
    return () => {
      this.#media = null;
      tracks.removeEventListener('change', changed);
      tracks.removeEventListener('addtrack', apply);
    };
  }

  /** To be called when the tracks of these captions are in the document. */
  offer(captions: Caption[]): void {
    this.#captions = captions;
    const written = captions.filter(({ language }) => language !== LIVE_LANGUAGE);
    const hasLive = written.length < captions.length;
    // The captions of the recording follow the live ones, whatever their language.
    const successor = this.#hadLive && !hasLive ? written[0] : undefined;
    this.#hadLive ||= hasLive;
    // One episode of a series may have `pt` and the next one `pt-BR`.
    const language = this.#preferredLanguage;
    if (language) this.#preferredLanguage = (inLanguage(written, language) ?? successor)?.language ?? language;
    this.#apply();
  }

  choose(choice: string | null): void {
    this.#prefersLive = choice === LIVE_LANGUAGE;
    // The next video needs a real language.
    const language = this.#prefersLive ? (this.#last ?? navigator.language) : choice;
    this.#preferredLanguage = language;
    this.#last = language ?? this.#last;
    rememberLanguage(language);
    this.#apply();
  }

  /** Off, or on in the language that was read last. */
  toggle(): void {
    const next = this.shown ? undefined : preferred(this.#captions, this.#last, navigator.languages);
    this.choose(next?.language ?? null);
  }

  #apply(): void {
    for (const track of this.#tracks()) {
      const mode = this.#languageOf(track) === this.#wanted ? 'showing' : 'disabled';
      if (track.mode !== mode) track.mode = mode;
    }
  }

  #read(): void {
    const tracks = this.#tracks();
    const showing = tracks.find((track) => track.mode === 'showing');
    // Keep the preferred language if no track has it: the next video may have captions in it.
    if (!showing && !tracks.some((track) => this.#languageOf(track) === this.#wanted)) return;
    const language = showing ? this.#languageOf(showing) : null;
    if (language !== this.#wanted) this.choose(language);
  }

  get #wanted(): string | null {
    return this.shown?.language ?? this.#preferredLanguage;
  }

  #find(language: string): Caption | undefined {
    return this.#captions.find((caption) => caption.language === language);
  }

  /** If the browser plays HLS itself, the live captions are the track of the playlist that no other captions explain. */
  #languageOf({ language }: TextTrack): string {
    return this.#find(LIVE_LANGUAGE) && !this.#find(language) ? LIVE_LANGUAGE : language;
  }

  /** The thumbnails are a track, too. */
  #tracks(): TextTrack[] {
    const all = [...(this.#media?.textTracks ?? [])];
    return all.filter(({ kind }) => kind === 'subtitles' || kind === 'captions');
  }
}
