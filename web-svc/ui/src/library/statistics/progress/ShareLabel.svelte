<!-- A tick for a finished video, or else the share that counts. -->
<script lang="ts">
  import { CircleCheck } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { m } from '../../../paraglide/messages';
  import { formatShare } from '../figures';
  import type { OwnShare } from './shares';

  const { share }: { share: OwnShare } = $props();
  const { finished, watched } = $derived(share);
</script>

<p class={['number', { finished }]}>
  {#if finished}
    <Icon icon={CircleCheck} />{m.statistics_finished()}
  {:else if watched.percent > 0}
    {m.progress_share({ share: formatShare(watched.percent / 100) })}
  {:else}
    {watched.outdated_version ? m.progress_again() : m.progress_not_begun()}
  {/if}
</p>

<style>
  p {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    font-size: var(--text-s);
  }

  .finished {
    color: var(--accent);
    font-weight: 600;
  }
</style>
