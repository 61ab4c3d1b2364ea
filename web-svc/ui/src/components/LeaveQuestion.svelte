<!-- Asks before somebody leaves a page with unsaved work. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { navigation } from '../utilities/routing/navigation.svelte';
  import { m } from '../paraglide/messages';
  import Dialog from './Dialog.svelte';

  interface Props {
    title: string;
    hint: string;
    /** The text of the button that saves. */
    action: string;
    isUnsaved: boolean;
    /** Returns true if the work is saved. */
    onSave: () => Promise<boolean>;
    onDiscard?: () => void;
  }
  const { title, hint, action, isUnsaved, onSave, onDiscard }: Props = $props();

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

  function discard(): void {
    onDiscard?.();
    close(true);
  }

  function warn(event: BeforeUnloadEvent): void {
    if (isUnsaved) event.preventDefault();
  }
</script>

<svelte:window onbeforeunload={warn} />

<Dialog {title} bind:open={() => answer !== null, () => close(false)}>
  <p>{hint}</p>
  {#snippet footer()}
    <button class="button quiet" type="button" data-focus onclick={() => close(false)}>{m.cut_leave_stay()}</button>
    <button class="button" type="button" onclick={discard}>{m.cut_leave_discard()}</button>
    <button class="button primary" type="button" onclick={() => close(onSave())}>{action}</button>
  {/snippet}
</Dialog>
