<!-- Shows whether the player is at the live edge, and returns there. -->
<script lang="ts">
  import { m } from '../../../paraglide/messages';
  import type { LiveEdge } from './live-edge.svelte';

  interface Props {
    edge: LiveEdge;
    paused: boolean;
  }
  const { edge, paused }: Props = $props();

  const isAtEdge = $derived(edge.isFollowing && !paused);
</script>

<button type="button" aria-pressed={isAtEdge} title={isAtEdge ? m.live_at_edge() : m.live_return()} onclick={() => edge.join()}>
  {m.live_badge()}
</button>

<style>
  button {
    position: relative;
    display: flex;
    flex: none;
    align-items: center;
    gap: 0.375rem;
    height: 1.5rem;
    margin-inline: var(--space-1);
    padding: 0 0.5rem;
    border: 0;
    border-radius: var(--radius-s);
    background: rgb(255 255 255 / 20%);
    color: var(--media-text);
    font-size: var(--text-xs);
    font-weight: 650;
    text-transform: uppercase;
  }

  /* The dot is filled at the edge, so that the colour is not the only sign. */
  button::before {
    width: 0.5rem;
    height: 0.5rem;
    border: 1.5px solid;
    border-radius: 50%;
    content: '';
  }

  /* A 44 px touch target. */
  button::after {
    position: absolute;
    inset: -10px 0;
    content: '';
  }

  button:focus-visible {
    outline-color: var(--media-text);
  }

  [aria-pressed='true'] {
    background: var(--danger-fill);
  }

  [aria-pressed='true']::before {
    background: currentcolor;
  }
</style>
