<!-- The comments of a running broadcast, for its sender. New ones arrive by themselves, and screen readers announce them. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { changeVideo } from '../../../api/client';
  import Thread from '../../comments/Thread.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { repeat } from '../../../utilities/repeat';
  import { watchPath } from '../../../utilities/routing/route';
  import { tell } from '../../../utilities/tell';
  import { m } from '../../../paraglide/messages';
  import { LiveDiscussions } from './live-discussions.svelte';

  interface Props {
    /** The video. It must not change. */
    id: string;
    /** True if viewers may see this page. Private questions then wait for a click. */
    mayShareScreen?: boolean;
  }
  const { id, mayShareScreen = true }: Props = $props();

  const POLL_MS = 1_000;

  const headingId = $props.id();
  const discussions = untrack(() => new LiveDiscussions(id));
  const allowing = new Attempt();
  let isUnfolded = $state(false);

  const showsPrivate = $derived(isUnfolded || !mayShareScreen);
  const privateCount = $derived(discussions.threads.filter(({ thread }) => thread.private).length);
  const shown = $derived(discussions.threads.filter(({ thread }) => showsPrivate || !thread.private));

  onMount(() => repeat(() => POLL_MS, follow));

  async function follow(): Promise<void> {
    if (document.hidden) return;
    const [first, ...others] = await discussions.refresh();
    if (!first) return;
    // The microphone may pick up a screen reader.
    const isReadOut = others.length === 0 && !first.private;
    tell(isReadOut ? m.live_new_comment({ name: first.author, text: first.text }) : m.live_new_comments({ count: others.length + 1 }));
  }

  async function allow(): Promise<void> {
    await changeVideo(id, { allow_comments: true });
    await follow();
    tell(m.live_no_questions());
  }
</script>

<section class="panel" aria-labelledby={headingId}>
  <h2 id={headingId}>{m.comments_questions()}</h2>
  {#if discussions.error}
    <Notice error={discussions.error} />
  {:else if discussions.areOff}
    <p class="muted">{m.comments_off()}</p>
    <button class="button" type="button" disabled={allowing.busy} onclick={() => void allowing.run(allow)}>
      {m.live_take_questions()}
    </button>
    {#if allowing.error}<Notice error={allowing.error} />{/if}
  {:else if discussions.threads.length === 0}
    <p class="muted">{m.live_no_questions()}</p>
  {:else}
    {#if mayShareScreen && privateCount > 0}
      <button class="button" type="button" aria-expanded={isUnfolded} onclick={() => (isUnfolded = !isUnfolded)}>
        {m.live_private_questions({ count: privateCount })}
      </button>
      <p class="muted">{m.live_private_hint()}</p>
    {/if}
    <ul>
      {#each shown as { thread, open } (thread.id)}
        <Thread
          {thread}
          {open}
          duration_ms={null}
          isMarked={!thread.answered && !thread.by_manager}
          onTime={(time_s) => navigation.go(watchPath(id, time_s))}
        />
      {/each}
    </ul>
    {#if discussions.hasOlder}
      <button class="button" type="button" onclick={() => void discussions.showOlder()}>{m.comments_show_more()}</button>
    {/if}
  {/if}
</section>

<style>
  section,
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
  }

  h2 {
    font-size: var(--text-l);
  }

  /* The preview stays in sight. The padding leaves room for the outlines of the threads. */
  ul {
    max-height: max(20rem, 100dvh - 19rem);
    margin-inline: calc(-1 * var(--space-3));
    padding: var(--space-1) var(--space-3);
    overflow-y: auto;
  }

  .button {
    justify-self: start;
  }
</style>
