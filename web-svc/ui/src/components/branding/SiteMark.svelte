<script lang="ts">
  import type { Site } from '../../api/site/site';
  import { BUILT_IN_LOGO } from './site.svelte';

  const { name, logo, hide_name }: Pick<Site, 'name' | 'logo' | 'hide_name'> = $props();

  const HEIGHT_PX = 28;
  const WIDTH_MAX_PX = 96;
  /** Without the name, a wide logo gets its room. */
  const ALONE_WIDTH_MAX_PX = 160;
  /** Longer names get smaller letters, so that two lines fit into the top bar. */
  const SHORT_CHARS_MAX = 16;

  const picture = $derived(logo ?? BUILT_IN_LOGO);
  const isAlone = $derived(Boolean(hide_name && logo));
  const width = $derived(Math.min(isAlone ? ALONE_WIDTH_MAX_PX : WIDTH_MAX_PX, Math.ceil((HEIGHT_PX * picture.width) / picture.height)));
</script>

<img src={picture.url} alt="" {width} height={HEIGHT_PX} style:height="{HEIGHT_PX}px" />
{#if !isAlone}<span class={{ long: name.length > SHORT_CHARS_MAX }} dir="auto">{name}</span>{/if}

<style>
  img {
    flex: none;
    object-fit: contain;
  }

  span {
    display: -webkit-box;
    overflow: hidden;
    line-height: 1.25;
    text-overflow: ellipsis;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }

  .long {
    font-size: var(--text-m);
  }
</style>
