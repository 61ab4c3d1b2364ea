<!-- Reports a video, or one of its comments, to the administrators. -->
<script lang="ts">
  import { Attempt } from '../../api/attempt.svelte';
  import { MESSAGE_CHARS_MAX, sendReport } from '../../api/site/taking-part';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: string;
    comment?: string;
    open: boolean;
  }
  let { video, comment, open = $bindable() }: Props = $props();

  const id = $props.id();
  const attempt = new Attempt();
  let message = $state('');

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!(await attempt.run(() => sendReport(video, { comment, message })))) return;
    open = false;
    toaster.show(m.moderation_reported());
  }
</script>

<Dialog title={comment ? m.moderation_report_comment() : m.moderation_report_video()} bind:open>
  <form {id} class="form" onsubmit={submit}>
    <p class="muted">{m.moderation_report_hint()}</p>
    <label class="field">
      {m.moderation_reason()}
      <textarea class="input" rows="3" maxlength={MESSAGE_CHARS_MAX} data-focus bind:value={message}></textarea>
    </label>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={id} disabled={attempt.busy}>{m.moderation_report()}</button>
  {/snippet}
</Dialog>
