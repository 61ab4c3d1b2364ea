<!-- Says why a stream refuses encoders, because most of them do not show it. -->
<script lang="ts">
  import { DoorOpen, TriangleAlert } from 'lucide';
  import { reopenStream, type Stream } from '../../../api/library/streams';
  import { refusalText } from '../../../video/status/reasons';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatMoment } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';

  interface Props {
    stream: Stream;
    onReopened(stream: Stream): void;
  }
  const { stream, onReopened }: Props = $props();

  const reopening = new Attempt();

  function reopen(): void {
    void reopening.run(async () => onReopened(await reopenStream(stream.id)));
  }
</script>

{#if stream.closed_until || stream.last_refusal}
  <div class="notice warning" role="status">
    <Icon icon={TriangleAlert} />
    <div>
      {#if stream.last_refusal}
        <p>{m.live_refused({ time: formatMoment(stream.last_refusal.at) })} {refusalText(stream.last_refusal)}</p>
      {/if}
      {#if stream.closed_until}
        <p>{m.live_closed()}</p>
        <button class="button" type="button" disabled={reopening.busy} onclick={reopen}><Icon icon={DoorOpen} />{m.live_reopen()}</button>
      {/if}
    </div>
  </div>
  {#if reopening.error}<Notice error={reopening.error} />{/if}
{/if}

<style>
  .notice > div {
    display: grid;
    justify-items: start;
    gap: var(--space-2);
  }
</style>
