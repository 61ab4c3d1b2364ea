<!-- Drafts descriptions and chapters from the slides, if the video has some. -->
<script lang="ts">
  import { ListOrdered, Presentation } from 'lucide';
  import { onMount } from 'svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { getCaptionVersion } from '../../../api/library/captions-and-poster';
  import { DESCRIPTION_CHARS_MAX } from '../../../api/video';
  import Notice from '../../../components/feedback/Notice.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { m } from '../../../paraglide/messages';
  import { loadSlides, slidesUrl, type Slide } from '../../../video/slides/slide-list';
  import { readTexts } from '../caption-texts';
  import { draftFromSlides, spokenCaptions } from '../descriptions/slide-draft';
  import { addLines } from './model/caption-draft';
  import { isChapterList, proposeChapters, withChapters } from './model/slide-chapters';
  import type { TextEditing } from './model/text-editing.svelte';

  interface Props {
    editing: TextEditing;
    formId: string;
    onDrafted(): void;
  }
  const { editing, formId, onDrafted }: Props = $props();

  const closed = new AbortController();
  const drafting = new Attempt();
  let hasSlides = $state(false);
  let result = $state('');

  const { video, isOvertaken } = $derived(editing);
  const { chapters } = $derived(editing.draft);
  const room_chars = $derived(Math.max(0, DESCRIPTION_CHARS_MAX - withChapters(video, '').length));
  const isWrong = $derived(chapters !== null && !isChapterList(chapters, isOvertaken ? Infinity : (video.duration_ms ?? Infinity)));

  onMount(() => {
    loadSlides(slidesUrl(video), closed.signal).then(
      (slides) => (hasSlides = slides.length > 0),
      // A click asks again, and shows the error.
      () => (hasSlides = true),
    );
    return () => closed.abort();
  });

  /** The buttons are never disabled, so that they keep the focus. */
  function withSlides(use: (slides: Slide[]) => Promise<void> | void): void {
    if (drafting.busy) return;
    void drafting.run(async () => {
      const slides = await loadSlides(slidesUrl(video), closed.signal);
      // After a cut in another tab, the slides have other times than the draft.
      await editing.renew();
      if (!editing.isOvertaken && !closed.signal.aborted) await use(slides);
    });
  }

  async function describe(slides: Slide[]): Promise<void> {
    const captions = spokenCaptions(video.captions, editing.track.language);
    const speech = captions ? readTexts((await getCaptionVersion(video.id, captions.language)).file) : [];
    if (closed.signal.aborted) return;
    const described_ms = editing.lines.filter(({ text }) => text.trim()).map(({ start_ms }) => start_ms);
    const texts = draftFromSlides(slides, speech, described_ms);
    const notes = [m.edit_ad_drafted({ count: texts.length }), captions ? '' : m.edit_ad_drafted_blind()];
    editing.draft = addLines(editing.draft, texts);
    result = texts.length > 0 ? notes.join(' ').trim() : m.edit_ad_drafted_none();
    onDrafted();
  }

  function propose(slides: Slide[]): void {
    const { list, leftOut } = proposeChapters(slides, room_chars);
    setChapters(list);
    if (leftOut > 0) result = m.edit_chapters_left_out({ count: leftOut });
    else if (list === null) result = m.edit_chapters_none();
  }

  function setChapters(list: string | null): void {
    editing.draft = { ...editing.draft, chapters: list };
    result = '';
  }
</script>

{#if hasSlides && !isOvertaken && editing.track.of === 'descriptions'}
  <button class="button" type="button" aria-busy={drafting.busy} onclick={() => withSlides(describe)}>
    <Icon icon={Presentation} />{m.edit_ad_draft()}
  </button>
{/if}
{#if (hasSlides && !isOvertaken) || chapters !== null}
  <button
    class="button"
    type="button"
    aria-busy={drafting.busy}
    onclick={() => (chapters === null ? withSlides(propose) : setChapters(null))}
  >
    <Icon icon={ListOrdered} />{chapters === null ? m.edit_chapters_propose() : m.edit_chapters_discard()}
  </button>
{/if}
{#if chapters !== null}
  <label class="field">
    {m.edit_chapters_proposed()}
    <textarea
      class="input"
      rows="5"
      form={formId}
      maxlength={room_chars}
      aria-invalid={isWrong}
      bind:value={() => chapters, setChapters}
      {@attach (field) => field.setCustomValidity(isWrong ? m.edit_chapters_wrong() : '')}></textarea>
    <span class="hint">{video.chapters.length > 0 ? m.edit_chapters_replace() : m.edit_chapters_add()}</span>
  </label>
{/if}
<p class={result ? 'muted' : 'visually-hidden'} role="status">{result}</p>
{#if drafting.error}<Notice error={drafting.error} />{/if}

<style>
  .field,
  p {
    flex-basis: 100%;
  }

  textarea {
    resize: vertical;
  }
</style>
