<!-- The descriptions of a video, with the ways to write and to upload them. -->
<script lang="ts">
  import { Pencil, Upload } from 'lucide';
  import { inLanguage, languages } from '../../../api/captions/caption-names';
  import { textsOf, type Video } from '../../../api/video';
  import Dialog from '../../../components/Dialog.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { regionalLocale } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import type { WatchedVideo } from '../../../video/details/watched-video.svelte';
  import CaptionForm from '../CaptionForm.svelte';
  import CaptionList from '../CaptionList.svelte';
  import { correctCaptions } from '../correct-captions';
  import { readEdits } from '../kept-drafts.svelte';
  import { spokenCaptions } from './slide-draft';

  interface Props {
    video: Video;
    watched: WatchedVideo;
  }
  const { video, watched }: Props = $props();

  const known = languages();
  let picked: string | undefined = $state();
  let isUploading = $state(false);

  /** People expect descriptions in the language of the sound. */
  const likely = $derived([spokenCaptions(video.captions, regionalLocale())?.language ?? [], regionalLocale()].flat());
  /** A language whose first texts are not saved yet, so that the list lacks it. */
  const begun = $derived(known.map(({ language }) => language).find(isBegun));
  const language = $derived(picked ?? begun ?? likely.map((tag) => inLanguage(known, tag)?.language).find(Boolean) ?? 'en');

  function isBegun(language: string): boolean {
    const isListed = textsOf(video, 'descriptions').some((texts) => texts.language === language);
    return !isListed && readEdits({ id: video.id, of: 'descriptions', language }) !== null;
  }

  function write(): void {
    void correctCaptions({ id: video.id, of: 'descriptions', caption: { language }, onChange: (changed) => watched.replace(changed) });
  }
</script>

<div class="descriptions">
  <h3>{m.edit_ad()}</h3>
  <p class="muted">{m.edit_ad_hint()}</p>
  {#if textsOf(video, 'descriptions').length > 0}<CaptionList {video} {watched} of="descriptions" />{/if}
  <div class="controls">
    <label class="field">
      {m.edit_language()}
      <select class="input" bind:value={() => language, (tag) => (picked = tag)}>
        {#each known as { language: tag, name } (tag)}<option value={tag}>{name}</option>{/each}
      </select>
    </label>
    <button class="button" type="button" onclick={write}>
      <Icon icon={Pencil} />{language === begun ? m.edit_continue() : m.edit_ad_write()}
    </button>
    <button class="button" type="button" onclick={() => (isUploading = true)}><Icon icon={Upload} />{m.edit_ad_upload()}</button>
  </div>
</div>

<Dialog title={m.edit_ad_upload_title()} bind:open={isUploading}>
  {#if isUploading}
    <CaptionForm
      {video}
      of="descriptions"
      suggested={language}
      onAdd={(caption) => watched.addCaption(caption)}
      onDone={() => (isUploading = false)}
    />
  {/if}
</Dialog>

<style>
  .descriptions {
    margin-top: var(--space-3);
    padding: var(--space-4);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
    overflow-wrap: anywhere;
  }

  h3 {
    font-size: inherit;
    font-weight: 600;
  }

  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: flex-end;
    gap: var(--space-3);
    margin-top: var(--space-3);
  }

  .field {
    flex: 1 1 12rem;
    min-width: 0;
  }
</style>
