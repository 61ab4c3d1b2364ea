<!-- Drafts descriptions from the slides, if the video has some. -->
<script lang="ts">
  import { Presentation } from 'lucide';
  import { onMount } from 'svelte';
  import { getCaptionVersion } from '../../../api/client';
  import type { Video } from '../../../api/video';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import { loadSlides, slidesUrl } from '../../../video/slides/slide-list';
  import { readTexts, type TimedText } from '../caption-texts';
  import { draftFromSlides, spokenCaptions } from './slide-draft';

  interface Props {
    video: Video;
    language: string;
    /** The starts of the descriptions that the editor has now. */
    described_ms(): number[];
    onDrafted(texts: TimedText[], message: string): void;
  }
  const { video, language, described_ms, onDrafted }: Props = $props();

  const closed = new AbortController();
  const drafting = new Attempt();
  let isOffered = $state(false);

  onMount(() => {
    loadSlides(slidesUrl(video), closed.signal).then(
      (slides) => (isOffered = slides.length > 0),
      // A click asks again, and shows the error.
      () => (isOffered = true),
    );
    return () => closed.abort();
  });

  async function draft(): Promise<void> {
    const captions = spokenCaptions(video.captions, language);
    const slides = await loadSlides(slidesUrl(video), closed.signal);
    const speech = captions ? readTexts((await getCaptionVersion(video.id, captions.language)).file) : [];
    const texts = draftFromSlides(slides, speech, described_ms());
    const notes = [m.edit_ad_drafted({ count: texts.length }), captions ? '' : m.edit_ad_drafted_blind()];
    onDrafted(texts, texts.length > 0 ? notes.join(' ').trim() : m.edit_ad_drafted_none());
  }
</script>

{#if isOffered}
  <!-- Never disabled, so that it keeps the focus. -->
  <button class="button" type="button" aria-busy={drafting.busy} onclick={() => void (drafting.busy || drafting.run(draft))}>
    <Icon icon={Presentation} />{m.edit_ad_draft()}
  </button>
{/if}
{#if drafting.error}<Notice error={drafting.error} />{/if}
