<!-- Loads the code for captions and descriptions when somebody uses them. -->
<script lang="ts">
  import type { Caption, Playback } from '../../api/video';
  import { loadOrExplain } from '../../utilities/load-code';
  import type { PlayerState } from './player-state.svelte';

  interface Props {
    media: HTMLVideoElement;
    stage: HTMLElement;
    player: PlayerState;
    hasOwnTracks: boolean;
    showsCaptions: boolean;
    /** Set while the captions of a broadcast are shown. */
    liveCaptions: Playback['live_captions'];
    /** The written descriptions, if they are to be spoken. */
    descriptions: Caption[];
    /** Asks for new media addresses. */
    onMissing(): Promise<boolean>;
  }
  const { media, stage, player, hasOwnTracks, showsCaptions, liveCaptions, descriptions, onMissing }: Props = $props();
</script>

{#if showsCaptions}
  {#await loadOrExplain(() => import('./captions/CaptionLayer.svelte')) then loaded}
    {#if loaded}<loaded.default {media} {stage} {hasOwnTracks} />{/if}
  {/await}
{/if}
{#if liveCaptions && hasOwnTracks}
  {#await loadOrExplain(() => import('./live/LiveCaptions.svelte')) then loaded}
    {#if loaded}<loaded.default {media} source={liveCaptions} />{/if}
  {/await}
{/if}
{#if descriptions.length > 0}
  {#await loadOrExplain(() => import('./descriptions/Descriptions.svelte')) then loaded}
    {#if loaded}<loaded.default {descriptions} {media} {stage} {player} {onMissing} />{/if}
  {/await}
{/if}
