<script lang="ts" module>
  /** The offers on the page, the newest one last. Ctrl+Z takes only this one. */
  const offers: symbol[] = [];
</script>

<script lang="ts">
  import { X } from 'lucide';
  import { onMount } from 'svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import type { Toast } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import Icon from '../Icon.svelte';

  interface Props {
    text: string;
    /** Null if there is only a message. */
    onUndo: (() => Promise<void>) | null;
    /** Another button. It removes the message. */
    action?: Toast['action'];
    /** Removes the message. It is too late to undo then. */
    onEnd(): void;
  }
  const { text, onUndo, action = null, onEnd }: Props = $props();

  const SHOWN_MS = 8_000;
  /** People read the message before they decide. */
  const OFFERED_MS = 30_000;
  const attempt = new Attempt();
  let hovered = $state(false);
  let focused = $state(false);
  const offer = Symbol();

  onMount(() => {
    if (!onUndo) return;
    offers.push(offer);
    return () => void offers.splice(offers.indexOf(offer), 1);
  });

  function undo(): void {
    if (onUndo && !attempt.busy) void attempt.run(onUndo);
  }

  function act(): void {
    const run = action?.run;
    // The props are gone with the message.
    onEnd();
    run?.();
  }

  function undoWithKey(event: KeyboardEvent): void {
    const inField = event.target instanceof Element && event.target.matches('input, textarea, [contenteditable]');
    if (event.key !== 'z' || !(event.ctrlKey || event.metaKey) || event.shiftKey || event.repeat || inField || offer !== offers.at(-1)) return;
    event.preventDefault();
    undo();
  }

  // The offer stays while somebody is about to take it.
  $effect(() => {
    if (hovered || focused || attempt.busy) return;
    const timer = setTimeout(onEnd, action ? OFFERED_MS : SHOWN_MS);
    return () => clearTimeout(timer);
  });
</script>

<svelte:window onkeydown={undoWithKey} />

<!-- svelte-ignore a11y_no_static_element_interactions -->
<div
  class="toast"
  onpointerenter={() => (hovered = true)}
  onpointerleave={() => (hovered = false)}
  onfocusin={() => (focused = true)}
  onfocusout={() => (focused = false)}
>
  <span>{attempt.error ? `${attempt.error.what}. ${attempt.error.todo}` : text}</span>
  {#if onUndo}<button class="button quiet" type="button" onclick={undo}>{m.shell_undo()}</button>{/if}
  {#if action}<button class="button quiet" type="button" onclick={act}>{action.label}</button>{/if}
  <button class="icon-button" type="button" aria-label={m.shell_close()} onclick={onEnd}><Icon icon={X} /></button>
</div>
