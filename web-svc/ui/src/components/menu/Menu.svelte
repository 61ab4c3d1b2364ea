<script lang="ts" module>
  import type { IconNode } from 'lucide';

  /** Choices with a hint stand in a list, others side by side. */
  export interface MenuChoice {
    value: string;
    label: string;
    hint?: string;
  }

  /** A link, an action, or a choice between a few values. */
  export type MenuEntry =
    | { label: string; icon?: IconNode; href: string; download?: boolean }
    | { label: string; hint?: string; icon?: IconNode; onSelect(): void; danger?: boolean }
    | { heading: string; value: string; choices: MenuChoice[]; onChoose(value: string): void }
    | 'line';
</script>

<script lang="ts">
  import type { Snippet } from 'svelte';
  import { loadOrExplain } from '../../utilities/load-code';

  interface Props {
    /** The accessible name of the button and of the menu. */
    label: string;
    entries: MenuEntry[];
    class?: string;
    /** The content of the button. */
    children: Snippet;
  }
  const { label, entries, class: classes = 'icon-button', children }: Props = $props();

  let button: HTMLButtonElement | undefined = $state();
  let open = $state(false);

  // The menu's library is larger than most pages, so it loads when somebody is about to use it.
  let MenuList: (typeof import('./MenuList.svelte'))['default'] | null = $state.raw(null);

  async function load(): Promise<unknown> {
    return (MenuList = (await import('./MenuList.svelte')).default);
  }

  async function toggle(): Promise<void> {
    if (await loadOrExplain(load)) open = !open;
  }

  function openWithArrow(event: KeyboardEvent): void {
    if (event.key !== 'ArrowDown' || open) return;
    event.preventDefault();
    void toggle();
  }
</script>

<button
  bind:this={button}
  class={classes}
  type="button"
  aria-label={label}
  aria-haspopup="menu"
  aria-expanded={open}
  onpointerenter={load}
  onclick={toggle}
  onkeydown={openWithArrow}
>
  {@render children()}
</button>
{#if MenuList && button}<MenuList bind:open {button} {label} {entries} />{/if}
