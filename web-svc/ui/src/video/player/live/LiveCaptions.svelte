<!-- Fills a text track with the captions of a broadcast. It exists only while they are shown. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { request } from '../../../api/client';
  import type { Playback } from '../../../api/video';
  import { m } from '../../../paraglide/messages';
  import { LIVE_LANGUAGE } from '../captions/captions.svelte';
  import { LiveText, segmentToShow } from './live-captions';

  interface Props {
    media: HTMLVideoElement;
    source: NonNullable<Playback['live_captions']>;
  }
  const { media, source }: Props = $props();

  const EVENTS = ['timeupdate', 'progress', 'seeked', 'canplay'];
  /** Longer than any broadcast. */
  const FOREVER_S = 1e8;

  onMount(() => {
    const stop = new AbortController();
    const { signal } = stop;
    // Browsers cannot remove such a track, so there is one for the life of the element.
    const known = [...media.textTracks].find(({ language }) => language === LIVE_LANGUAGE);
    const track = known ?? media.addTextTrack('captions', m.player_live_captions(), LIVE_LANGUAGE);
    track.mode = 'showing';
    // One cue changes its text, so that there is no gap between segments.
    const cue = new VTTCue(0, FOREVER_S, '');
    track.addCue(cue);

    async function load(segment: number): Promise<string> {
      const response = await request(source.segments.replace('{number}', String(segment)), { signal });
      return response.text();
    }

    function show(text: string): void {
      if (text === cue.text) return;
      cue.text = text;
      track.dispatchEvent(new Event('cuechange'));
    }

    const liveText = new LiveText(load, show);
    function follow(): void {
      const segment = segmentToShow(media, source.segment_seconds);
      if (segment !== null) liveText.moveTo(segment);
    }

    for (const name of EVENTS) media.addEventListener(name, follow, { signal });
    follow();
    return () => {
      stop.abort();
      track.removeCue(cue);
    };
  });
</script>
