<script lang="ts">
  import Dialog from '../../components/Dialog.svelte';
  import { m } from '../../paraglide/messages';
  import NoticeList from './NoticeList.svelte';

  interface Props {
    open: boolean;
    onRead(): void;
  }
  let { open = $bindable(), onRead }: Props = $props();
</script>

<div class="notices">
  <Dialog title={m.notices_title()} bind:open>
    {#if open}<NoticeList {onRead} onChoose={() => (open = false)} />{/if}
  </Dialog>
</div>

<style>
  .notices {
    display: contents;
  }

  /* Phones keep the dialog's sheet. On wider screens, it hangs below the bell. */
  @media (min-width: 40rem) {
    .notices :global(.dialog) {
      width: 26rem;
      max-height: min(38rem, calc(100dvh - var(--topbar) - 1rem));
      margin: var(--topbar) var(--space-4) auto auto;
      box-shadow: var(--shadow-menu);
      animation-name: appear;
      transform-origin: top right;
    }

    .notices :global(.dialog::backdrop) {
      background: transparent;
    }
  }
</style>
