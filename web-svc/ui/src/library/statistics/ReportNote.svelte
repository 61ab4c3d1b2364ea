<!-- Tells a person that others learn what they watch. Only this note sends such reports, so none is sent without it. -->
<script lang="ts">
  import { UserCheck } from 'lucide';
  import { untrack, type Snippet } from 'svelte';
  import Icon from '../../components/Icon.svelte';
  import type { PlayerState } from '../../video/player/player-state.svelte';
  import { reportPlayed, type OnAnswer } from '../../video/player/network/played-reports';

  interface Props {
    address: string;
    text: string;
    player: PlayerState;
    onAnswer?: OnAnswer;
    /** Follows the text. */
    children?: Snippet;
  }
  const { address, text, player, onAnswer, children }: Props = $props();

  $effect(() => {
    const [{ media }, fixed] = [player, address];
    return media ? untrack(() => reportPlayed(media, () => fixed, { onAnswer, isRepeatable: true })) : undefined;
  });
</script>

<p role="note"><Icon icon={UserCheck} /><span>{text} {@render children?.()}</span></p>

<style>
  p {
    display: flex;
    gap: var(--space-2);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius-m);
    background: var(--fill);
    color: var(--text);
  }

  /* Full screen covers the page, and continues with the next video. The note shows above it for ten seconds. */
  :global(:root:fullscreen) p {
    position: fixed;
    z-index: var(--layer-toast);
    inset: var(--space-4) var(--space-4) auto;
    width: fit-content;
    margin-inline: auto;
    background: rgb(0 0 0 / 80%);
    color: var(--media-text);
    pointer-events: none;
    animation: leave 300ms 10s forwards;
  }

  @keyframes leave {
    to {
      opacity: 0;
    }
  }
</style>
