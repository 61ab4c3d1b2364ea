<!-- Asks before the upload of a new file if the former one still counts for attendance. -->
<script lang="ts">
  import Dialog from '../../components/Dialog.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    file: File;
    onAnswer(file: File, watchAgain: boolean): void;
    onClose(): void;
  }
  const { file, onAnswer, onClose }: Props = $props();

  const formId = $props.id();
  let open = $state(true);
  let watchAgain = $state(false);

  $effect(() => {
    if (!open) onClose();
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    onAnswer(file, watchAgain);
    open = false;
  }
</script>

<Dialog title={m.replace_again_title()} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    <p class="muted">{m.replace_again_hint()}</p>
    <div class="form" role="radiogroup" aria-label={m.replace_again_title()}>
      <label class="check-row">
        <input class="check" type="radio" name="again" value={false} bind:group={watchAgain} />{m.replace_again_no()}
      </label>
      <label class="check-row">
        <input class="check" type="radio" name="again" value={true} bind:group={watchAgain} />{m.replace_again_yes()}
      </label>
    </div>
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={formId}>{m.replace_again_upload()}</button>
  {/snippet}
</Dialog>
