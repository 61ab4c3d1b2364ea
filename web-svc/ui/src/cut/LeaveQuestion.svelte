<!-- Asks before somebody leaves the editor with unsaved cuts. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import Dialog from '../components/Dialog.svelte';
  import { navigation } from '../lib/navigation.svelte';
  import { m } from '../paraglide/messages';

  interface Props {
    isUnsaved: boolean;
    /** Returns true if the cuts are saved. */
    onSave: () => Promise<boolean>;
  }
  const { isUnsaved, onSave }: Props = $props();

  let answer: ((leaves: boolean | Promise<boolean>) => void) | null = $state(null);

  onMount(() => {
    navigation.beforeLeaving = ask;
    return () => {
      if (navigation.beforeLeaving === ask) navigation.beforeLeaving = null;
    };
  });

  function ask(): Promise<boolean> {
    return isUnsaved ? new Promise((resolve) => (answer = resolve)) : Promise.resolve(true);
  }

  function close(leaves: boolean | Promise<boolean>): void {
    answer?.(leaves);
    answer = null;
  }

  function warn(event: BeforeUnloadEvent): void {
    if (isUnsaved) event.preventDefault();
  }
</script>

<svelte:window onbeforeunload={warn} />

<Dialog title={m.cut_leave()} bind:open={() => answer !== null, () => close(false)}>
  <p>{m.cut_leave_hint()}</p>
  {#snippet footer()}
    <button class="button quiet" type="button" data-focus onclick={() => close(false)}>{m.cut_leave_stay()}</button>
    <button class="button" type="button" onclick={() => close(true)}>{m.cut_leave_discard()}</button>
    <button class="button primary" type="button" onclick={() => close(onSave())}>{m.edit_save()}</button>
  {/snippet}
</Dialog>
