<!-- The feedback on a hand-in that its sender can no longer watch. -->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import { m } from '../../paraglide/messages';
  import { OpenDiscussion } from './open-discussion.svelte';
  import Thread from './Thread.svelte';

  interface Props {
    id: string;
    /** Shows for everybody except the sender. */
    otherwise: Snippet;
    onFound(): void;
  }
  const { id, otherwise, onFound }: Props = $props();

  const open = untrack(() => new OpenDiscussion(id));
  const loading = open.refresh();

  $effect(() => {
    if (open.page) onFound();
  });
</script>

{#await loading then}
  {#if open.page}
    <section>
      <h1>{m.comments_kept_title()}</h1>
      <p class="muted">{m.comments_kept_hint()}</p>
      <ul>
        {#each open.threads as thread (thread.id)}
          <Thread {thread} {open} duration_ms={null} isMarked={false} />
        {:else}
          <li>{m.comments_kept_none()}</li>
        {/each}
      </ul>
      {#if open.page.next_cursor}
        <button class="button" type="button" onclick={() => void open.showMore()}>{m.comments_show_more()}</button>
      {/if}
    </section>
  {:else}
    {@render otherwise()}
  {/if}
{/await}

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    max-width: 44rem;
    margin-inline: auto;
    padding-block: var(--space-4);
  }
</style>
