<!-- Dots above the timeline. The keyboard and screen readers find the same moments in the comments. -->
<script lang="ts">
  import { clampShare } from '../../../utilities/format';
  import type { PlayerState } from '../player-state.svelte';

  const { player }: { player: PlayerState } = $props();
</script>

<div class="comment-marks" aria-hidden="true">
  {#each player.marks as { time_s, onSelect }, i (i)}
    <!-- svelte-ignore a11y_consider_explicit_label -->
    <button type="button" tabindex="-1" style:left="{clampShare(time_s / player.duration_s) * 100}%" onclick={onSelect}></button>
  {/each}
</div>

<style>
  .comment-marks {
    position: relative;
    margin: 0 0.25rem;
  }

  button {
    position: absolute;
    z-index: 2;
    bottom: -0.4375rem;
    width: 1rem;
    height: 1rem;
    padding: 0;
    border: 0;
    background: radial-gradient(var(--media-text) 0 3px, rgb(0 0 0 / 60%) 3.5px 4.5px, transparent 5px);
    forced-color-adjust: none;
    translate: -50%;
  }

  button:hover {
    scale: 1.4;
  }
</style>
