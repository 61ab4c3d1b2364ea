<!-- Chooses what the viewers of one video or of several can download. -->
<script lang="ts" module>
  import { noticesOf, type Video, type VideoPatch } from '../../api/video';

  export type Downloads = 'off' | 'on' | 'original';

  export function downloadsOf({ allow_download, offer_original }: Video): Downloads {
    if (!allow_download) return 'off';
    return offer_original ? 'original' : 'on';
  }

  export function downloadPatch(downloads: Downloads): VideoPatch {
    return { allow_download: downloads !== 'off', offer_original: downloads === 'original' };
  }
</script>

<script lang="ts">
  import { m } from '../../paraglide/messages';

  interface Props {
    videos: Video[];
    /** Null if the videos differ. */
    value: Downloads | null;
    onChange?: (value: Downloads) => void;
  }
  let { videos, value = $bindable(), onChange }: Props = $props();

  const locatedCount = $derived(videos.filter((video) => noticesOf(video).some(({ kind }) => kind === 'location')).length);
</script>

<div>
  <label>
    {m.sharing_downloads()}
    <select class="input" bind:value onchange={() => value && onChange?.(value)}>
      {#if !value}<option value={null}>{m.sharing_downloads_mixed()}</option>{/if}
      <option value="off">{m.sharing_downloads_off()}</option>
      <option value="on">{m.sharing_downloads_on()}</option>
      <option value="original">{m.sharing_downloads_original()}</option>
    </select>
  </label>
  {#if value === 'original'}
    <p class="muted" role="status">
      {locatedCount > 0 ? m.sharing_locations({ count: locatedCount }) : m.sharing_downloads_original_hint()}
    </p>
  {/if}
</div>

<style>
  div {
    flex: 1 0 100%;
    min-width: 0;
  }

  label {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    font-weight: 600;
  }

  select {
    flex: 1;
    min-width: 0;
  }

  p {
    margin-top: var(--space-1);
    font-size: var(--text-s);
  }
</style>
