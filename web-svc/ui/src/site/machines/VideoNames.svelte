<script lang="ts">
  import type { components } from '../../api/schema';

  interface Props {
    videos?: components['schemas']['VideoName'][];
  }
  const { videos = [] }: Props = $props();
</script>

{#if videos.length > 0}
  <ul>
    {#each videos as { id, title } (id)}
      <li><a href="/v/{id}">{title}</a></li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    margin: var(--space-2) 0 0;
    padding-inline-start: var(--space-5);
  }

  a {
    text-decoration: underline;
  }
</style>
