<!-- The state of a broadcast below its player, with the button that ends it. -->
<script lang="ts">
  import { Square } from 'lucide';
  import { endBroadcast } from '../../../api/library/broadcasts';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import BroadcastFigures from './BroadcastFigures.svelte';
  import EndQuestion from './EndQuestion.svelte';

  interface Props {
    id: string;
    onEnded(): void;
  }
  const { id, onEnded }: Props = $props();

  const ending = new Attempt();
  let isAsking = $state(false);

  async function end(): Promise<void> {
    if (await ending.run(() => endBroadcast(id))) onEnded();
  }
</script>

<section class="panel" aria-label={m.live_broadcast()}>
  <BroadcastFigures {id}>
    <button class="button" type="button" disabled={ending.busy} onclick={() => (isAsking = true)}>
      <Icon icon={Square} />{m.live_end()}
    </button>
  </BroadcastFigures>
  {#if ending.error}<Notice error={ending.error} />{/if}
  <p class="muted">{m.live_preview_hint()}</p>
</section>

<EndQuestion bind:open={isAsking} onEnd={() => void end()} />

<style>
  section {
    display: grid;
    gap: var(--space-2);
  }

  p {
    font-size: var(--text-s);
  }
</style>
