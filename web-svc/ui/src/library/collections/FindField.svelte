<script lang="ts">
  import { Search } from 'lucide';
  import { untrack } from 'svelte';
  import Icon from '../../components/Icon.svelte';

  interface Props {
    label: string;
    /** The words whose results the page shows. */
    q: string;
    onFind(q: string): void;
  }
  const { label, q, onFind }: Props = $props();

  const TYPING_PAUSE_MS = 250;
  let text = $state('');
  let timer: ReturnType<typeof setTimeout> | undefined;

  $effect(() => () => clearTimeout(timer));

  // A link can change the words, too. A space that somebody has just typed stays.
  $effect(() => {
    if (q !== untrack(() => text.trim())) text = q;
  });

  function findSoon(): void {
    clearTimeout(timer);
    timer = setTimeout(() => onFind(text.trim()), TYPING_PAUSE_MS);
  }
</script>

<div class="search">
  <Icon icon={Search} />
  <input type="search" aria-label={label} placeholder={label} maxlength="2000" bind:value={text} oninput={findSoon} />
</div>

<style>
  .search {
    display: flex;
    flex: 1 1 12rem;
  }

  @media (min-width: 40rem) {
    .search {
      max-width: 22rem;
    }
  }

  .search input {
    height: var(--control);
    padding-right: var(--space-3);
  }
</style>
