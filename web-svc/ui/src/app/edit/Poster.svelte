<script lang="ts">
  import { Image } from 'lucide';
  import type { PosterChoice } from '../../api/library/captions-and-poster';
  import type { Video } from '../../api/video';
  import Thumbnail from '../../video/cards/Thumbnail.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import PosterChoices from './PosterChoices.svelte';

  interface Props {
    video: Video;
    /** Null stands for the automatic picture. */
    onChoose(choice: PosterChoice | null, generation?: number): Promise<void>;
  }
  const { video, onChoose }: Props = $props();

  let choosing = $state(false);
</script>

<div class="poster">
  <Thumbnail {video} large />
  <button class="button" type="button" onclick={() => (choosing = true)}><Icon icon={Image} />{m.edit_choose_picture()}</button>
</div>

<Dialog title={m.edit_choose_picture()} bind:open={choosing}>
  {#if choosing}<PosterChoices {video} {onChoose} onDone={() => (choosing = false)} />{/if}
</Dialog>

<style>
  .poster {
    display: grid;
    grid-template-columns: minmax(0, 14rem) auto;
    align-items: end;
    justify-content: start;
    gap: var(--space-4);
  }

  @media (max-width: 29.99rem) {
    .poster {
      grid-template-columns: minmax(0, 14rem);
      justify-items: start;
      gap: var(--space-3);
    }

    .poster > :global(.thumb) {
      width: 100%;
    }
  }
</style>
