<!-- The captions or the descriptions of a video, one row for each language. -->
<script lang="ts">
  import { Download, Pencil, Trash2 } from 'lucide';
  import { captionDownloads, downloadTexts } from './caption-downloads';
  import { captionName } from '../../api/captions/caption-names';
  import { textsOf, type Caption, type TextKind, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import Menu from '../../components/menu/Menu.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import type { WatchedVideo } from '../../video/details/watched-video.svelte';
  import { correctCaptions } from './correct-captions';
  import { readEdits } from './kept-drafts.svelte';
  import { WORDS } from './text-words';

  interface Props {
    video: Video;
    watched: WatchedVideo;
    of: TextKind;
  }
  const { video, watched, of }: Props = $props();

  const deleting = new Attempt();

  function correct(caption: Caption): void {
    void correctCaptions({ id: video.id, of, caption, onChange: (changed) => watched.replace(changed) });
  }

  async function remove(caption: Caption): Promise<void> {
    await deleting.run(async () => {
      const restore = await watched.deleteCaption(caption, of);
      // Restored captions would count as a person's own. Automatic ones can be created again instead.
      toaster.show(WORDS[of].deleted({ name: captionName(caption) }), caption.automatic ? null : restore);
    });
  }

  function about(caption: Caption): string {
    const isUnsaved = readEdits({ id: video.id, of, language: caption.language }) !== null;
    const parts = [
      caption.kind === 'captions' && m.edit_caption_full(),
      caption.origin === 'embedded' && m.edit_caption_embedded(),
      isUnsaved && m.edit_unsaved(),
    ];
    return parts.filter(Boolean).join(' · ');
  }
</script>

{#if deleting.error}<Notice error={deleting.error} />{/if}
<ul>
  {#each textsOf(video, of) as caption (caption.language)}
    {const name = $derived(captionName(caption))}
    <li data-caption={of === 'captions' ? caption.language : undefined}>
      <span><strong>{name}</strong><span class="muted">{about(caption)}</span></span>
      <button class="icon-button" type="button" aria-label={WORDS[of].edit({ name })} onclick={() => correct(caption)}>
        <Icon icon={Pencil} />
      </button>
      {#if of === 'captions'}
        <Menu label={m.edit_caption_download({ name })} entries={captionDownloads(video, caption.language)}><Icon icon={Download} /></Menu>
      {:else}
        <button
          class="icon-button"
          type="button"
          aria-label={m.edit_ad_download({ name })}
          onclick={() => void downloadTexts(video, of, caption.language, 'vtt')}
        >
          <Icon icon={Download} />
        </button>
      {/if}
      {#if caption.origin === 'uploaded'}
        <button
          class="icon-button"
          type="button"
          aria-label={WORDS[of].delete({ name })}
          disabled={deleting.busy}
          onclick={() => void remove(caption)}
        >
          <Icon icon={Trash2} />
        </button>
      {/if}
    </li>
  {/each}
</ul>

<style>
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
