<script lang="ts">
  import { Rss } from 'lucide';
  import { onMount } from 'svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { getFrontPage } from '../../api/site/site';
  import { pageTitle, site } from '../../components/branding/site.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import Unknown from '../../components/feedback/Unknown.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { splitDescription } from '../../video/details/description-parts';

  const loading = new Attempt();
  const title = $derived(m.channels_about_site({ name: site.current.name }));
  let about: string | null = $state(null);

  async function load(): Promise<void> {
    ({ about } = await getFrontPage());
  }

  onMount(() => loading.load(load));
</script>

<svelte:head><title>{pageTitle(m.channels_about())}</title></svelte:head>

{#if loading.error}
  <Notice error={loading.error}><TryAgain onLoad={() => void loading.run(load)} /></Notice>
{:else if about === ''}
  <Unknown />
{:else if about}
  <article class="prose">
    <h1>{title}</h1>
    <p>
      {#each splitDescription(about, null) as { text, url }, i (i)}{#if url}<a href={url} rel="noopener">{text}</a>{:else}{text}{/if}{/each}
    </p>
    <a class="button" href="/feed.xml" type="application/rss+xml"><Icon icon={Rss} />{m.channels_feed()}</a>
  </article>
{/if}

<style>
  article {
    max-width: 44rem;
    overflow-wrap: anywhere;
  }

  p {
    margin-block: var(--space-4) var(--space-6);
    line-height: 1.6;
    white-space: pre-line;
  }
</style>
