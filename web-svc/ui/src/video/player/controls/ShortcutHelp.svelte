<script lang="ts">
  import Dialog from '../../../components/Dialog.svelte';
  import SingleKeysSwitch from '../../../components/fields/SingleKeysSwitch.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    open: boolean;
  }
  let { open = $bindable() }: Props = $props();

  const SHORTCUTS = [
    { keys: [' ', 'k'], label: m.player_key_play },
    { keys: ['j', 'l'], label: m.player_key_ten },
    { keys: ['←', '→'], label: m.player_key_five },
    { keys: ['[', ']'], label: m.player_key_chapter },
    { keys: ['0', '…', '9'], label: m.player_key_share },
    { keys: [m.player_key_home(), m.player_key_end()], label: m.player_key_edges },
    { keys: [',', '.'], label: m.player_key_frame },
    { keys: ['<', '>'], label: m.player_key_speed },
    { keys: ['⇧', 'n'], label: m.player_next },
    { keys: ['↑', '↓'], label: m.player_key_volume },
    { keys: ['m'], label: m.player_mute },
    { keys: ['c'], label: m.player_captions },
    { keys: ['d'], label: m.player_audio_description },
    { keys: ['t'], label: m.player_theatre },
    { keys: ['f'], label: m.player_full_screen },
    { keys: ['p'], label: m.player_pip },
    { keys: ['/'], label: m.player_key_search },
    { keys: ['?'], label: m.player_key_help },
  ];
</script>

<Dialog title={m.player_keys()} beginsAtTitle bind:open>
  <SingleKeysSwitch />
  <dl>
    {#each SHORTCUTS as shortcut, i (i)}
      <div>
        <dt>{shortcut.label()}</dt>
        <dd>{#each shortcut.keys as key, j (j)}{#if key === '…'}…{:else}<kbd>{key === ' ' ? m.player_key_space() : key}</kbd>{/if}{/each}</dd>
      </div>
    {/each}
  </dl>
</Dialog>

<style>
  dl {
    columns: 2;
    column-gap: var(--space-8);
  }

  div {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    /* Room for two lines, so that both columns line up. */
    min-height: 2.75rem;
    break-inside: avoid;
  }

  dd {
    display: flex;
    flex: none;
    gap: var(--space-1);
  }

  @media (max-width: 39.99rem) {
    dl {
      columns: 1;
    }
  }
</style>
