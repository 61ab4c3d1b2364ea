<script lang="ts">
  import { Film, FolderOpen, Plus, Upload, Video } from 'lucide';
  import Icon from '../../components/Icon.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { recordPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { uploadQueue as queue } from './upload-queue.svelte';

  interface Props {
    /** True while the list is empty. */
    isLarge?: boolean;
    /** The collection into which new files go. */
    collection: string | undefined;
    onBrowse: () => void;
  }
  const { isLarge = false, collection, onBrowse }: Props = $props();

  let input: HTMLInputElement | undefined = $state();

  export function browseFolder(): void {
    input?.click();
  }

  function takeFolder(): void {
    const files = [...(input?.files ?? [])];
    // The same folder can be picked again only after the field has forgotten it.
    if (input) input.value = '';
    void queue.add({ files }, collection);
  }
</script>

<input bind:this={input} hidden type="file" webkitdirectory aria-label={m.collect_folder()} onchange={takeFolder} />
{#if isLarge}
  <div class="drop large">
    <Icon icon={Upload} size_px={44} />
    <h1><span class="with-mouse">{m.upload_drop()}</span><span class="with-touch">{m.upload_choose_title()}</span></h1>
    <p>{m.upload_drop_hint()}</p>
    <div class="buttons">
      <button class="button primary" type="button" onclick={onBrowse}><Icon icon={Film} />{m.upload_choose()}</button>
      <button class="button" type="button" onclick={browseFolder}><Icon icon={FolderOpen} />{m.collect_choose_folder()}</button>
      <a class="button" href={recordPath(collection)}><Icon icon={Video} />{m.shell_record()}</a>
    </div>
    {#if !collection && !launch.token}<p>{m.collect_folder_hint()}</p>{/if}
  </div>
{:else}
  <div class="more">
    <button class="drop" type="button" onclick={onBrowse}>
      <Icon icon={Plus} />{m.upload_choose()}
    </button>
    <button class="drop" type="button" onclick={browseFolder}><Icon icon={FolderOpen} />{m.collect_choose_folder()}</button>
    <a class="drop" href={recordPath(collection)}><Icon icon={Video} />{m.shell_record()}</a>
  </div>
{/if}

<style>
  .more {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-3);
  }

  .more > .drop {
    flex: 1 1 9rem;
    padding-inline: var(--space-2);
    text-decoration: none;
  }

  .drop {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 0.625rem;
    width: 100%;
    min-height: 4.5rem;
    margin-top: var(--space-3);
    border: 1.5px dashed var(--line-strong);
    border-radius: var(--radius-l);
    background: none;
    color: var(--text-muted);
  }

  .large {
    flex-direction: column;
    gap: var(--space-2);
    min-height: min(28rem, 60dvh);
    padding: var(--space-6);
    text-align: center;
  }

  .large h1 {
    color: var(--text);
  }

  .large > :global(.icon) {
    margin-bottom: var(--space-2);
    color: var(--accent);
    stroke-width: 1.25;
  }

  .buttons {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: var(--space-2);
    margin: var(--space-3) 0;
  }

  .with-touch {
    display: none;
  }

  /* Nothing can be dropped there. */
  @media (hover: none) {
    .with-mouse {
      display: none;
    }

    .with-touch {
      display: inline;
    }
  }
</style>
