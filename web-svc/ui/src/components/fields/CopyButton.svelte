<script lang="ts">
  import { Check, Copy, type IconNode } from 'lucide';
  import { copyText } from '../../utilities/clipboard';
  import { m } from '../../paraglide/messages';
  import Icon from '../Icon.svelte';

  interface Props {
    value: string;
    /** The text of the button. */
    action?: string;
    /** The accessible name, if several buttons have the same text. */
    label?: string;
    icon?: IconNode;
    /** True if a dialog starts with the focus here. */
    focused?: boolean;
    primary?: boolean;
    disabled?: boolean;
  }
  const { value, action = m.shell_copy(), label, icon = Copy, focused = false, primary = false, disabled = false }: Props = $props();

  const SHOWN_MS = 2_000;
  let result: 'copied' | 'failed' | null = $state(null);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const message = $derived(result === 'copied' ? m.shell_copied() : result === 'failed' ? m.shell_copy_failed() : null);

  $effect(() => () => clearTimeout(timer));

  async function copy(): Promise<void> {
    clearTimeout(timer);
    result = (await copyText(value)) ? 'copied' : 'failed';
    timer = setTimeout(() => (result = null), SHOWN_MS);
  }
</script>

<button class={['button', { primary }]} type="button" {disabled} aria-label={label} data-focus={focused || undefined} onclick={() => void copy()}>
  <!-- Both contents keep their room, so that the button never changes its width. -->
  <span class="contents">
    <span class={{ away: message !== null }}><Icon {icon} />{action}</span>
    <span class={{ away: message === null }} aria-hidden="true"><Icon icon={result === 'failed' ? icon : Check} />{message ?? m.shell_copied()}</span>
  </span>
</button>
<span class="visually-hidden" role="status">{message}</span>

<style>
  .contents {
    display: grid;
    justify-items: center;
  }

  .contents > span {
    display: flex;
    grid-area: 1 / 1;
    align-items: center;
    gap: var(--space-2);
  }

  .away {
    opacity: 0;
  }
</style>
