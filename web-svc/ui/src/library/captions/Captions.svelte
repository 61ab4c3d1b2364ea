<script lang="ts">
  import { Plus } from 'lucide';
  import { canTranscribe } from '../../api/captions/transcription';
  import type { Video } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import type { WatchedVideo } from '../../video/details/watched-video.svelte';
  import AutomaticCaptions from './AutomaticCaptions.svelte';
  import CaptionForm from './CaptionForm.svelte';
  import CaptionList from './CaptionList.svelte';
  import Descriptions from './descriptions/Descriptions.svelte';

  interface Props {
    video: Video;
    watched: WatchedVideo;
  }
  const { video, watched }: Props = $props();

  let adding = $state(false);
</script>

{#if video.state !== 'uploading'}
  <section id="captions">
    <div class="section-head">
      <h2>{m.edit_captions()}</h2>
      <button class="button" type="button" onclick={() => (adding = true)}><Icon icon={Plus} />{m.edit_add_captions()}</button>
    </div>
    <p class="muted">{m.edit_captions_hint()}{#if video.captions.length === 0}{' '}{m.edit_no_captions()}{/if}</p>
    <CaptionList {video} {watched} of="captions" />
    {#if canTranscribe(video)}<AutomaticCaptions {video} onChange={() => watched.renew()} />{/if}
    <!-- A video that is only sound has no picture to describe, unless it had one before its file was replaced. -->
    {#if video.width !== 0 || video.descriptions}<Descriptions {video} {watched} />{/if}
  </section>
{/if}

<Dialog title={m.edit_add_captions()} bind:open={adding}>
  {#if adding}
    <CaptionForm {video} of="captions" onAdd={(caption) => watched.addCaption(caption)} onDone={() => (adding = false)} />
  {/if}
</Dialog>

<style>
  section {
    padding-top: var(--space-6);
    border-top: 1px solid var(--line);
    scroll-margin-top: var(--topbar);
  }
</style>
