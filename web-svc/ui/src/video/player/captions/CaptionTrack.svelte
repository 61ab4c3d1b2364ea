<!-- The text track of one language. It follows the changes of its captions without a gap on the screen. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { captionName } from '../../../api/captions/caption-names';
  import type { Caption } from '../../../api/video';
  import { loadTrackCues } from './caption-cues';

  interface Props {
    caption: Caption;
    /** Asks for new media addresses. */
    onMissing(): Promise<boolean>;
  }
  const { caption, onMissing }: Props = $props();

  const url = $derived(caption.url);
  let element: HTMLTrackElement | undefined = $state();
  /** Browsers disagree about changes of `src`, so each value gets a new element. */
  let src = $state(untrack(() => url));
  let latest = untrack(() => url);

  $effect(() => {
    if (url === latest) return;
    latest = url;
    untrack(() => void update(url));
  });

  /** A new element is empty while it loads, so a track on the screen gets its new cues in place. */
  async function update(address: string): Promise<void> {
    const track = element?.readyState === HTMLTrackElement.LOADED ? element.track : null;
    const crossOrigin = element?.closest('video')?.crossOrigin;
    const cues = track?.mode === 'showing' ? await loadTrackCues(address, crossOrigin).catch(() => null) : null;
    if (address !== latest) return;
    if (!cues || !track?.cues) {
      src = address;
      return;
    }
    for (const cue of [...track.cues]) track.removeCue(cue);
    for (const cue of cues) track.addCue(cue);
    // Browsers do not report the removal of a cue that is on the screen.
    track.dispatchEvent(new Event('cuechange'));
  }
</script>

<!-- A track loads when somebody turns it on. Its address may have expired by then. -->
{#key src}
  <track
    bind:this={element}
    kind={caption.kind}
    {src}
    srclang={caption.language}
    label={captionName(caption)}
    onerror={() => void onMissing()}
  />
{/key}
