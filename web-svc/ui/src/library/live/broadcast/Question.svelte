<!-- Asks before an action that cannot be undone. -->
<script lang="ts">
  import Dialog from '../../../components/Dialog.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    open: boolean;
    title: string;
    hint: string;
    /** The texts of the two buttons. */
    action: string;
    refusal?: string;
    onConfirm(): void;
  }
  let { open = $bindable(), title, hint, action, refusal = m.shell_cancel(), onConfirm }: Props = $props();

  function confirm(): void {
    open = false;
    onConfirm();
  }
</script>

<Dialog {title} bind:open>
  <p>{hint}</p>
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (open = false)}>{refusal}</button>
    <button class="button danger" type="button" onclick={confirm}>{action}</button>
  {/snippet}
</Dialog>
