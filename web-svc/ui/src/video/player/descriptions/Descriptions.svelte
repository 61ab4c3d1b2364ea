<!-- Speaks the written descriptions of a video. It exists only while they are on. -->
<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { languageName, preferred } from '../../../api/captions/caption-names';
  import type { Caption } from '../../../api/video';
  import { translation } from '../../../utilities/translation.svelte';
  import { m } from '../../../paraglide/messages';
  import { loadTrackCues } from '../captions/caption-cues';
  import type { PlayerState } from '../player-state.svelte';
  import { unlockSpeech } from './description-choice.svelte';
  import { LocalSpeaker } from './local-speaker';
  import { joinRepeated, joinSimultaneous, Narrator, type Description } from './narrator';

  interface Props {
    descriptions: Caption[];
    media: HTMLVideoElement;
    /** The element around the player's controls. */
    stage: HTMLElement;
    player: PlayerState;
    /** Asks for new media addresses. */
    onMissing(): Promise<boolean>;
  }
  const { descriptions, media, stage, player, onMissing }: Props = $props();

  const NOTICE_MS = 8_000;

  const chosen = $derived(preferred(descriptions, null, [translation.language, ...navigator.languages]));
  const url = $derived(chosen?.url);
  const language = $derived(chosen?.language ?? 'und');
  let text: string | null = $state(null);
  let isSpoken = $state(true);
  let notice: string | null = $state(null);
  let hasToldOfVoice = false;

  $effect(() => {
    if (!url) return;
    const stop = new AbortController();
    void narrate(url, new LocalSpeaker(window.speechSynthesis, language, media), stop.signal);
    return () => stop.abort();
  });

  $effect(() => {
    if (!notice) return;
    const timer = setTimeout(() => (notice = null), NOTICE_MS);
    return () => clearTimeout(timer);
  });

  async function narrate(address: string, speaker: LocalSpeaker, signal: AbortSignal): Promise<void> {
    // The props are gone when the narrator closes.
    const [state, element] = untrack(() => [player, stage] as const);
    element.addEventListener('click', unlockSpeech, { signal, once: true });
    const cues = await loadTrackCues(address, media.crossOrigin).catch(() => null);
    if (signal.aborted) return;
    if (!cues) {
      // The address may have expired. A new one ends this attempt, and starts the next.
      await onMissing();
      await tick();
      if (!signal.aborted) notice = m.player_descriptions_failed();
      return;
    }
    const written = cues.map(descriptionOf).filter((description) => description.text !== '');
    const narrator = new Narrator(media, joinRepeated(joinSimultaneous(written)), speaker, {
      onHold: (isHeld) => (state.isHeld = isHeld),
      onText: (latest, isLatestSpoken) => {
        text = latest;
        isSpoken = isLatestSpoken;
        if (!isLatestSpoken && !speaker.voice) tellOfMissingVoice();
      },
    });

    // For the viewer, a video that waits for the voice is playing. So the key, the button and a click on the picture pause it.
    function pauseIfHeld(event: Event): void {
      if (!state.isHeld) return;
      event.stopPropagation();
      narrator.interrupt();
    }
    element.addEventListener('mediaplayrequest', pauseIfHeld, { signal, capture: true });
    window.addEventListener('pagehide', () => narrator.interrupt(), { signal });
    signal.addEventListener('abort', () => narrator.close());
  }

  function descriptionOf(cue: VTTCue): Description {
    return { start_s: cue.startTime, end_s: cue.endTime, text: cue.getCueAsHTML().textContent?.trim() ?? '' };
  }

  function tellOfMissingVoice(): void {
    if (!hasToldOfVoice) notice = m.player_descriptions_no_voice({ language: languageName(language) });
    hasToldOfVoice = true;
  }
</script>

<div class="descriptions" aria-live="polite" {...{ noautohide: '' }}>
  {#if notice}<p class="note">{notice}</p>{/if}
  {#key text}
    {#if text}<p class={{ 'visually-hidden': isSpoken }} lang={language} dir="auto">{text}</p>{/if}
  {/key}
</div>

<style>
  .descriptions {
    position: absolute;
    /* The corners have buttons on phones. */
    inset: max(var(--space-3), var(--title-height, 0px)) 3.25rem auto;
    display: grid;
    justify-items: center;
    gap: var(--space-1);
    pointer-events: none;
  }

  p {
    max-width: 40em;
    padding: var(--space-1) var(--space-3);
    border-radius: var(--radius-s);
    background: var(--media-scrim);
    color: var(--media-text);
    font-size: clamp(var(--text-s), 1.5vw, var(--text-2xl));
    line-height: 1.35;
    text-align: center;
    white-space: pre-line;
    overflow-wrap: anywhere;
  }

  .note {
    font-size: var(--text-s);
  }

  @media (forced-colors: active) {
    p {
      background: Canvas;
    }
  }
</style>
