<script lang="ts">
  import { revealFocus } from '../../utilities/keyboard/focus';
  import { openDialog, tell } from '../../utilities/tell';
  import { toaster, type Toast } from '../../utilities/toast.svelte';
  import Undo from './Undo.svelte';
  import { connection } from '../../api/offline/connection.svelte';
  import { m } from '../../paraglide/messages';

  $effect(() => {
    const text = toaster.current?.text;
    if (!text) return;
    // The action may be about to close its dialog.
    const timer = setTimeout(() => (openDialog() ? tell(text) : revealFocus()));
    return () => clearTimeout(timer);
  });

  async function undo(toast: Toast): Promise<void> {
    await toast.undo?.();
    if (toaster.current === toast) toaster.hide();
  }
</script>

<!-- Always in the page, because screen readers only announce changes of a region that they know. -->
<div class="toasts" aria-live="polite">
  {#if connection.isLost}
    <p class="offline" role="status">{connection.state === 'offline' ? m.errors_offline() : m.errors_unreachable()}</p>
  {/if}
  {#if toaster.current}
    {const toast = $derived(toaster.current)}
    {#key toast}
      <Undo text={toast.text} action={toast.action} onUndo={toast.undo ? () => undo(toast) : null} onEnd={() => toaster.hide()} />
    {/key}
  {/if}
</div>

<style>
  /* The message can stay for long, so the page below it must remain usable. */
  .toasts:has(> .offline:only-child) {
    pointer-events: none;
  }

  .offline {
    justify-self: center;
    padding: var(--space-1) var(--space-4);
    border-radius: var(--radius-l);
    background: var(--text);
    color: var(--surface);
    font-size: var(--text-s);
    font-weight: 600;
  }
</style>
