<script lang="ts">
  import { formatDuration } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../../video/player/player-state.svelte';

  interface Props {
    player: PlayerState;
    from_s: number;
  }
  const { player, from_s }: Props = $props();

  const SHOWN_MS = 8_000;
  let isShown = $state(true);
  let isNeeded = $state(false);

  $effect(() => {
    if (isNeeded || player.paused) return;
    const timer = setTimeout(() => (isShown = false), SHOWN_MS);
    return () => clearTimeout(timer);
  });

  function startOver(): void {
    isShown = false;
    player.playFrom(0);
  }
</script>

{#if isShown}
  <!-- It stays while somebody is about to use it. -->
  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <div
    class="over-picture"
    data-theme="dark"
    onpointerenter={() => (isNeeded = true)}
    onpointerleave={() => (isNeeded = false)}
    onfocusin={() => (isNeeded = true)}
    onfocusout={() => (isNeeded = false)}
  >
    <span role="status">{m.watch_continues({ time: formatDuration(from_s * 1000) })}</span>
    <button type="button" onclick={startOver}>{m.watch_start_over()}</button>
  </div>
{/if}

<style>
  div {
    position: absolute;
    top: var(--space-3);
    right: var(--space-3);
    display: flex;
    align-items: center;
    gap: var(--space-1);
    padding: 0 0.25rem 0 0.875rem;
    border-radius: var(--radius-m);
    background: var(--media-scrim);
    color: var(--media-text);
    font-size: var(--text-s);
    font-weight: 500;
    animation: fade var(--normal);
  }

  /* The player's error covers the picture. */
  :global(.player:has(media-controller > [role='alert'])) > div {
    display: none;
  }

  button {
    height: var(--control);
    padding: 0 0.625rem;
    border: 0;
    border-radius: var(--radius-m);
    background: none;
    color: var(--media-accent);
    font-weight: 600;
  }

  button:hover {
    text-decoration: underline;
    text-underline-offset: 3px;
  }
</style>
