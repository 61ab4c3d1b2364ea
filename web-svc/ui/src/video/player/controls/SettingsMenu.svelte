<script lang="ts">
  import { Settings } from 'lucide';
  import { formatNumber } from '../../../utilities/format';
  import { loadOrExplain } from '../../../utilities/load-code';
  import { m } from '../../../paraglide/messages';
  import BarButton from './BarButton.svelte';
  import type { Adjustable } from './settings';

  interface Props {
    adjustable: Adjustable;
    open: boolean;
    onHelp(): void;
  }
  let { adjustable, open = $bindable(), onHelp }: Props = $props();

  const { player, edge } = $derived(adjustable);
  let button: HTMLButtonElement | undefined = $state();
  // The menu's library would delay the first picture.
  let SettingsList: (typeof import('./SettingsList.svelte'))['default'] | null = $state.raw(null);

  async function load(): Promise<unknown> {
    return (SettingsList = (await import('./SettingsList.svelte')).default);
  }

  async function toggle(): Promise<void> {
    if (await loadOrExplain(load)) open = !open;
  }
</script>

<BarButton
  bind:element={button}
  label={m.player_settings()}
  icon={Settings}
  data-badge={player.rate === 1 || edge ? undefined : `${formatNumber(player.rate)}×`}
  aria-haspopup="menu"
  aria-expanded={open}
  onpointerenter={load}
  onclick={toggle}
/>
{#if SettingsList && button}<SettingsList bind:open {button} {adjustable} {onHelp} />{/if}
