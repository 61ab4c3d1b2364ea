<script lang="ts">
  import Notice from '../../components/feedback/Notice.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import type { PagedList } from './paged-list.svelte';

  interface Props {
    /** Its next page is loaded before somebody reaches the end. */
    list: Pick<PagedList<unknown>, 'nextCursor' | 'loading' | 'error' | 'load'>;
  }
  const { list }: Props = $props();
  let end: HTMLElement | undefined = $state();

  // A new observer always reports once, so a page that does not fill the window is followed by the next one.
  $effect(() => {
    if (!end || list.loading) return;
    const observer = new IntersectionObserver(([entry]) => entry?.isIntersecting && void list.load(), { rootMargin: '800px' });
    observer.observe(end);
    return () => observer.disconnect();
  });

  function load(): void {
    if (!list.loading) void list.load();
  }
</script>

{#if list.error}
  <Notice error={list.error}>
    <TryAgain onLoad={load} />
  </Notice>
{:else if list.nextCursor}
  <div class="more" bind:this={end}><button class="button" type="button" onclick={load}>{m.shell_load_more()}</button></div>
{/if}

<style>
  .more {
    display: grid;
    justify-items: center;
    margin-top: var(--space-8);
  }
</style>
