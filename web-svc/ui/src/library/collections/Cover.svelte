<script lang="ts">
  import { Bookmark, Layers } from 'lucide';
  import { coverUrl, type Collection } from '../../api/library/collections';
  import Icon from '../../components/Icon.svelte';

  interface Props {
    collection: Collection;
  }
  const { collection }: Props = $props();

  const cover = $derived(coverUrl(collection));
  let broken: string | null = $state(null);
</script>

<span class="thumb">
  {#if cover && cover !== broken}
    <img src={cover} alt="" loading="lazy" decoding="async" onerror={() => (broken = cover)} />
  {:else}
    <span class="soon"><Icon icon={collection.is_saved ? Bookmark : Layers} size_px={28} /></span>
  {/if}
</span>
