<!-- Gives a lent video a later start in one collection. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { scheduleLoan } from '../../../api/library/loans';
  import type { Video } from '../../../api/video';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import TimeField from '../../../components/fields/TimeField.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    /** The id of the collection. */
    id: string;
    video: Video;
    onSave(): Promise<void>;
    onClose(): void;
  }
  const { id, video, onSave, onClose }: Props = $props();

  const formId = $props.id();
  const attempt = new Attempt();
  let open = $state(true);
  let start = $state(untrack(() => video.loan?.available_from ?? null));

  $effect(() => {
    if (!open) onClose();
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(async () => {
      await scheduleLoan(id, video.id, start);
      await onSave();
      open = false;
    });
  }
</script>

<Dialog title={m.loans_start_title({ title: video.title || m.shell_untitled() })} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    <TimeField label={m.studio_available()} hint={m.loans_start_hint()} value={start} onChange={(time) => (start = time)} />
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={formId} disabled={attempt.busy}>{m.shell_save()}</button>
  {/snippet}
</Dialog>
