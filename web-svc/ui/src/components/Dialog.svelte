<script lang="ts">
  import { X } from 'lucide';
  import type { Snippet } from 'svelte';
  import { m } from '../paraglide/messages';
  import Icon from './Icon.svelte';
  import { swipeDown } from './swipe-down';

  interface Props {
    title: string;
    open: boolean;
    children: Snippet;
    /** Buttons. The safe one comes first. */
    footer?: Snippet;
    /** True for a dialog to read, in which a hasty key must not change anything. */
    beginsAtTitle?: boolean;
  }
  let { title, open = $bindable(), children, footer, beginsAtTitle = false }: Props = $props();
  let dialog: HTMLDialogElement | undefined = $state();
  const titleId = $props.id();

  $effect(() => {
    if (open && dialog && !dialog.open) {
      dialog.showModal();
      // An element with `data-focus`, or else the browser's choice: the first one that can have the focus.
      dialog.querySelector<HTMLElement>('[data-focus]')?.focus();
    }
    if (!open && dialog?.open) dialog.close();
  });

  let pressed: EventTarget | null = null;

  /** A press that began inside can end here: the content may have moved, or somebody has selected text. */
  function closeOnBackdrop(event: MouseEvent): void {
    if (event.target === dialog && pressed === dialog) open = false;
  }
</script>

<!-- Escape closes a modal dialog by itself. The click is an extra for the pointer. -->
<!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions -->
<dialog
  class="dialog"
  bind:this={dialog}
  aria-labelledby={titleId}
  onclose={() => (open = false)}
  onpointerdown={(event) => (pressed = event.target)}
  onclick={closeOnBackdrop}
>
  <div class="dialog-head" {@attach swipeDown(() => (open = false))}><h2 id={titleId} {...beginsAtTitle ? { tabindex: -1, 'data-focus': '' } : {}}>{title}</h2></div>
  <div class="dialog-body">{@render children()}</div>
  {#if footer}<div class="dialog-foot">{@render footer()}</div>{/if}
  <!-- Last in the document, so that the focus does not start here. -->
  <button class="icon-button dialog-close" type="button" aria-label={m.shell_close()} onclick={() => (open = false)}><Icon icon={X} /></button>
</dialog>
