<!-- The panel beside the preview: the transcript, or the list of removed parts. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Uncut } from '../../../api/library/editing';
  import { m } from '../../../paraglide/messages';
  import type { Editing } from '../model/editing.svelte';
  import RemovedParts from './RemovedParts.svelte';
  import Sentences from './Sentences.svelte';

  interface Props {
    editing: Editing;
    captions: Uncut['captions'];
    /** The language that speech recognition has heard. */
    spoken: string | null | undefined;
  }
  const { editing, captions, spoken }: Props = $props();

  let showsTranscript = $state(untrack(() => captions.length > 0));
</script>

<section class="panel" aria-label={m.cut_panel()}>
  <div class="segments">
    <button type="button" aria-pressed={showsTranscript} onclick={() => (showsTranscript = true)}>{m.cut_transcript()}</button>
    <button type="button" aria-pressed={!showsTranscript} onclick={() => (showsTranscript = false)}>
      {m.cut_removed_parts({ count: editing.gaps.length })}
    </button>
  </div>
  <div class="content" hidden={!showsTranscript}><Sentences {editing} {captions} {spoken} /></div>
  {#if !showsTranscript}<div class="content"><RemovedParts {editing} /></div>{/if}
</section>

<style>
  section,
  .content {
    display: flex;
    flex-direction: column;
    gap: var(--space-2);
    min-height: 0;
  }

  section {
    height: 100%;
    padding: var(--space-2);
  }

  .content > :global(p) {
    padding-inline: var(--space-2);
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .content > :global(ol) {
    position: relative;
    overflow-y: auto;
    overscroll-behavior: contain;
  }
</style>
