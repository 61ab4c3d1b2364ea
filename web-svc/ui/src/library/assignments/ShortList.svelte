<!-- The first entries of a list that can have one for each day of a year. -->
<script lang="ts" generics="T">
  import type { Snippet } from 'svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    items: T[];
    /** The number of entries at the start. */
    first: number;
    children: Snippet<[T[]]>;
  }
  const { items, first, children }: Props = $props();

  const STEP = 50;

  let added = $state(0);
  const left = $derived(items.length - first - added);
</script>

{@render children(items.slice(0, first + added))}
{#if left > 0}
  <button class="link-button" type="button" onclick={() => (added += STEP)}>{m.desk_show_more({ count: left })}</button>
{/if}

<style>
  button {
    justify-self: start;
    min-height: 2rem;
  }
</style>
