<!-- Shows a page of the manual. -->
<script lang="ts">
  import { explain } from '../../api/problem';
  import Notice from '../../components/feedback/Notice.svelte';
  import { language } from '../../utilities/language.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { m } from '../../paraglide/messages';
  import Unknown from '../../components/feedback/Unknown.svelte';
  import Article from './Article.svelte';
  import { FIRST_PAGE, loadPage } from './manual-pages';

  interface Props {
    name?: string;
    anchor?: string;
  }
  const { name = FIRST_PAGE, anchor }: Props = $props();

  // Another anchor must not load the page again.
  const shownName = $derived(name);

  /** The browser cannot do this, because the heading arrives after the address has changed. */
  function scrollToAnchor(): (() => void) | undefined {
    const heading = anchor && navigation.opensAtTop ? document.getElementById(anchor) : null;
    if (!heading) return;
    // Before the next frame, the navigation scrolls to the top.
    const frame = requestAnimationFrame(() => heading.scrollIntoView());
    return () => cancelAnimationFrame(frame);
  }
</script>

{#await loadPage(shownName) then page}
  {#if page}
    <div class="prose" {@attach scrollToAnchor}>
      {#if name !== FIRST_PAGE}<p><a href="/help">{m.shell_help_all_guides()}</a></p>{/if}
      {#if language.current !== 'en'}<p class="muted">{m.shell_help_in_english()}</p>{/if}
      <Article {page} />
    </div>
  {:else}
    <Unknown />
  {/if}
{:catch error}
  <Notice error={explain(error)} />
{/await}

<style>
  div {
    margin-inline: auto;
  }

  p {
    margin-bottom: var(--space-3);
    font-size: var(--text-m);
  }
</style>
