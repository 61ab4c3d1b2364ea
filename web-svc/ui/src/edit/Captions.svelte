<script lang="ts">
  import { Download, Pencil, Plus, Trash2 } from 'lucide';
  import { captionDownloads } from '../api/caption-downloads';
  import { captionName } from '../api/caption-names';
  import { canTranscribe } from '../api/transcription';
  import type { Caption, Video } from '../api/video';
  import Dialog from '../components/Dialog.svelte';
  import Icon from '../components/Icon.svelte';
  import Menu from '../components/Menu.svelte';
  import Notice from '../components/Notice.svelte';
  import { Attempt } from '../lib/attempt.svelte';
  import { toaster } from '../lib/toast.svelte';
  import { m } from '../paraglide/messages';
  import type { WatchedVideo } from '../watch/watched-video.svelte';
  import AutomaticCaptions from './AutomaticCaptions.svelte';
  import CaptionForm from './CaptionForm.svelte';
  import { correctCaptions } from './correct-captions';

  interface Props {
    video: Video;
    watched: WatchedVideo;
  }
  const { video, watched }: Props = $props();

  let adding = $state(false);
  const deleting = new Attempt();

  function correct(caption: Caption): void {
    void correctCaptions({ id: video.id, caption, onChange: (changed) => watched.replace(changed) });
  }

  async function remove(caption: Caption): Promise<void> {
    await deleting.run(async () => {
      const restore = await watched.deleteCaption(caption);
      // Restored captions would count as a person's own. Automatic ones can be created again instead.
      toaster.show(m.edit_caption_deleted({ name: captionName(caption) }), caption.automatic ? null : restore);
    });
  }

  function about(caption: Caption): string {
    const parts = [caption.kind === 'captions' && m.edit_caption_full(), caption.origin === 'embedded' && m.edit_caption_embedded()];
    return parts.filter(Boolean).join(' · ');
  }
</script>

{#if video.state !== 'uploading'}
  <section id="captions">
    <div class="section-head">
      <h2>{m.edit_captions()}</h2>
      <button class="button" type="button" onclick={() => (adding = true)}><Icon icon={Plus} />{m.edit_add_captions()}</button>
    </div>
    <p class="muted">{m.edit_captions_hint()}{#if video.captions.length === 0}{' '}{m.edit_no_captions()}{/if}</p>
    {#if deleting.error}<Notice error={deleting.error} />{/if}
    <ul>
      {#each video.captions as caption (caption.language)}
        {@const name = captionName(caption)}
        <li data-caption={caption.language}>
          <span><strong>{name}</strong><span class="muted">{about(caption)}</span></span>
          <button class="icon-button" type="button" aria-label={m.edit_caption_correct({ name })} onclick={() => correct(caption)}>
            <Icon icon={Pencil} />
          </button>
          <Menu label={m.edit_caption_download({ name })} entries={captionDownloads(video, caption.language)}><Icon icon={Download} /></Menu>
          {#if caption.origin === 'uploaded'}
            <button
              class="icon-button"
              type="button"
              aria-label={m.edit_caption_delete({ name })}
              disabled={deleting.busy}
              onclick={() => void remove(caption)}
            >
              <Icon icon={Trash2} />
            </button>
          {/if}
        </li>
      {/each}
    </ul>
    {#if canTranscribe(video)}<AutomaticCaptions {video} onChange={() => watched.renew()} />{/if}
  </section>
{/if}

<Dialog title={m.edit_add_captions()} bind:open={adding}>
  {#if adding}
    <CaptionForm {video} onAdd={(caption) => watched.addCaption(caption)} onDone={() => (adding = false)} />
  {/if}
</Dialog>

<style>
  section {
    padding-top: var(--space-6);
    border-top: 1px solid var(--line);
    scroll-margin-top: var(--topbar);
  }

  ul {
    margin-top: var(--space-3);
  }

  li {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    min-height: 3.5rem;
    border-top: 1px solid var(--line);
  }

  li:first-child {
    border-top: 0;
  }

  li > span {
    display: grid;
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  li .muted {
    font-size: var(--text-s);
  }

  strong {
    font-weight: 600;
  }
</style>
