<!-- The page that a learner prints after finishing a collection. -->
<script lang="ts">
  import { ChevronLeft, Printer } from 'lucide';
  import type { Collection } from '../../../api/library/collections';
  import { session } from '../../../api/session.svelte';
  import { site } from '../../../components/branding/site.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { formatDate } from '../../../utilities/format';
  import { collectionPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import { formatShare } from '../figures';
  import { describeVersion, type OwnProgress } from './shares';

  const { collection, progress }: { collection: Collection; progress: OwnProgress } = $props();

  const { title } = $derived(collection);
  const { completion, videos } = $derived(progress);
</script>

<div class="chips">
  <a class="icon-button" href={collectionPath(collection.id)} aria-label={m.statistics_back({ title })}><Icon icon={ChevronLeft} /></a>
  <button class="button primary" type="button" onclick={() => print()}><Icon icon={Printer} />{m.progress_print()}</button>
</div>
<article class="confirmation">
  <p class="muted">{site.current.name}</p>
  <h1>{m.progress_confirmation()}</h1>
  <p class="statement">{m.progress_confirmed({ name: session.user?.display_name ?? '', user: session.user?.name ?? '', title })}</p>
  {#if completion.finished_at}<p>{m.statistics_finished_at({ time: formatDate(completion.finished_at) })}</p>{/if}
  <table class="table">
    <thead><tr><th>{m.statistics_video()}</th><th class="figure">{m.statistics_played_by()}</th></tr></thead>
    <tbody>
      {#each videos as { video, watched } (video.id)}
        <tr>
          <td>{video.title || m.shell_untitled()} <span class="muted">{describeVersion(video, watched)}</span></td>
          <td class="figure">{formatShare(watched.percent / 100)}</td>
        </tr>
      {/each}
    </tbody>
  </table>
  {#if completion.total > videos.length}<p>{m.progress_further({ count: completion.total - videos.length })}</p>{/if}
  <p class="muted">{m.progress_source({ host: location.host, date: formatDate(new Date().toISOString()) })}</p>
</article>

<style>
  article {
    max-width: 46rem;
    overflow-wrap: anywhere;
  }

  article > * {
    margin-top: var(--space-4);
  }

  h1 {
    margin: 0;
    font-size: var(--text-3xl);
  }

  .statement {
    font-size: var(--text-xl);
  }

  .table td {
    height: auto;
    padding-block: var(--space-2);
  }

  .table .figure {
    text-align: end;
    white-space: nowrap;
  }

  span {
    display: block;
  }

  @media print {
    :global(body:has(.confirmation) :not(.confirmation, .confirmation *, :has(.confirmation))) {
      display: none !important;
    }

    /* Paper is white in both themes, and has no frame. */
    :global(:has(.confirmation)) {
      display: block !important;
      min-height: 0 !important;
      border: 0 !important;
      background: none !important;
      box-shadow: none !important;
      color-scheme: light !important;
    }

    article {
      --text-muted: #444;
      --line: #bbb;

      color: #000;
    }

    tr {
      break-inside: avoid;
    }
  }
</style>
