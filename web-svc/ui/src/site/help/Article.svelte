<!-- The text and the pictures of a page of the manual. -->
<script lang="ts">
  import { pageTitle } from '../../components/branding/site.svelte';
  import type { ManualPage } from './manual-pages';

  interface Props {
    page: ManualPage;
  }
  const { page }: Props = $props();
</script>

<svelte:head><title>{pageTitle(page.title)}</title></svelte:head>

<!-- eslint-disable-next-line svelte/no-at-html-tags -- the build makes it from our own manual -->
<article lang="en">{@html page.html}</article>

<style>
  article {
    line-height: 1.55;
  }

  article :global {
    :is(p, ul, ol, .wide) {
      margin-block: var(--space-3);
    }

    :is(h2, h3) {
      margin-top: var(--space-8);
      scroll-margin-top: calc(var(--topbar) + var(--space-4));
    }

    h3 {
      font-size: inherit;
    }

    :is(ul, ol) {
      padding-inline-start: var(--space-8);
      list-style: revert;
    }

    li + li {
      margin-top: var(--space-2);
    }

    /* All pictures have this shape, so the text below does not move while they load. */
    img {
      width: 100%;
      aspect-ratio: 5 / 3;
      border: 1px solid var(--line);
      border-radius: var(--radius-m);
    }

    code {
      font: 0.875em var(--font-mono);
    }

    .wide {
      overflow-x: auto;
      border: 1px solid var(--line);
      border-radius: var(--radius-m);
      overflow-wrap: normal;
    }

    pre {
      margin: var(--space-3);
    }

    table {
      width: 100%;
      border-collapse: collapse;
      font-size: var(--text-m);
    }

    :is(th, td) {
      padding: var(--space-2) var(--space-3);
      text-align: start;
      vertical-align: top;
    }

    td {
      border-top: 1px solid var(--line);
    }
  }
</style>
