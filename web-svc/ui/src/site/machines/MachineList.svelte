<script lang="ts">
  import { Check, Ellipsis, Hand, HardDrive, LogOut, Pencil, Server, ServerOff, TriangleAlert } from 'lucide';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import { formatBytes } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import { removalsOf, type Removal } from './changes/machine-changes';
  import MachineDetails from './changes/MachineDetails.svelte';
  import RemoveMachine from './changes/RemoveMachine.svelte';
  import { addressOf, type Health, type Machine } from './health.svelte';
  import { machineStatus, nodeStatus } from './node-status';
  import { describeReason } from './verdict-texts';

  const { current }: { current: Health } = $props();

  /** A disk that is fuller gets the colour of a warning. */
  const FULL_SHARE = 0.9;
  const ANSWERS = {
    yes: { label: m.machines_yes, icon: Check },
    'check-first': { label: m.machines_check_first, icon: TriangleAlert },
    'not-now': { label: m.machines_not_now, icon: Hand },
    no: { label: m.machines_no, icon: Hand },
  };

  let shown: Machine | null = $state.raw(null);
  let removed: Removal | null = $state.raw(null);
  const isMoving = $derived(current.rebalance.phase !== 'stable');

  function entries(machine: Machine): MenuEntry[] {
    // During a move, the server removes only dead nodes.
    const possible = removalsOf(machine).filter(({ isDead }) => isDead || !isMoving);
    const removals = possible.map((removal) => {
      const label = removal.name === machine.name ? m.machines_remove() : m.machines_remove_node({ name: removal.name });
      return { label, icon: LogOut, onSelect: () => (removed = removal) };
    });
    return [{ label: m.machines_details(), icon: Pencil, onSelect: () => (shown = machine) }, ...removals];
  }
</script>

{#snippet space(free_bytes: number, capacity_bytes: number)}
  {const share = $derived(capacity_bytes > 0 ? 1 - free_bytes / capacity_bytes : 0)}
  <div class="space">
    <span class={['progress', { warning: share > FULL_SHARE }]} style:--value={share}></span>
    <span class="muted number">
      {capacity_bytes > 0
        ? m.machines_free_of({ free: formatBytes(free_bytes), total: formatBytes(capacity_bytes) })
        : m.machines_unknown()}
    </span>
  </div>
{/snippet}

<section aria-label={m.machines_title()}>
  <div class="machine head" aria-hidden="true">
    <span></span>
    <span>{m.machines_machine()}</span>
    <span>{m.machines_space()}</span>
    <span>{m.machines_question()}</span>
  </div>
  <ul>
    {#each current.machines as machine (machine.nodes[0]?.id)}
      {const { name, capacity_bytes, free_bytes, switch_off } = $derived(machine)}
      {const down = $derived(machine.nodes.some((node) => node.health === 'down'))}
      {const answer = $derived(ANSWERS[switch_off.answer] ?? ANSWERS['check-first'])}
      <li class="machine">
        <span class={['sign', { down }]}><Icon icon={down ? ServerOff : Server} /></span>
        <div class="name">
          <strong>{name}</strong>
          <span class="muted">{machineStatus(machine, isMoving)}</span>
        </div>
        {@render space(free_bytes, capacity_bytes)}
        <div class="safe">
          <span class="question">{m.machines_question()}</span>
          <span class={['badge', switch_off.answer === 'yes' ? 'good' : 'warning']}><Icon icon={answer.icon} small />{answer.label()}</span>
          <span class="muted reason">{describeReason(switch_off, machine.name)}</span>
        </div>
        <div class="more"><Menu label={m.machines_more({ name })} entries={entries(machine)}><Icon icon={Ellipsis} /></Menu></div>
        {#if machine.nodes.length > 1}
          <ul class="disks" aria-label={m.machines_disks_of({ name })}>
            {#each machine.nodes as node (node.id)}
              <li class={['disk', { silent: node.health === 'down' }]}>
                <span class="disk-sign"><Icon icon={node.health === 'down' ? TriangleAlert : HardDrive} small /></span>
                <span class="name">{addressOf(node.url)}</span>
                {@render space(Math.max(0, (node.free_bytes ?? 0) - (node.kept_bytes ?? 0)), node.capacity_bytes)}
                <span class="remark">{nodeStatus(node, machine.nodes, isMoving)}</span>
              </li>
            {/each}
          </ul>
        {/if}
      </li>
    {/each}
  </ul>
  <p class="muted limits">{m.machines_limits()}</p>
</section>
{#if shown}<MachineDetails machine={shown} onClose={() => (shown = null)} />{/if}
{#if removed}<RemoveMachine removal={removed} {current} onClose={() => (removed = null)} />{/if}

<style>
  .machine,
  .disk {
    display: grid;
    grid-template-columns: 2.5rem minmax(7rem, 1.1fr) minmax(9rem, 1.1fr) minmax(14rem, 2.2fr) var(--control);
    align-items: center;
    gap: var(--space-1) var(--space-5);
  }

  .machine {
    min-height: 4.5rem;
    padding: var(--space-2) 0;
    border-top: 1px solid var(--line);
  }

  .head {
    min-height: 0;
    border: 0;
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .name {
    overflow-wrap: anywhere;
  }

  strong {
    display: block;
    font-weight: 600;
  }

  .muted {
    font-size: var(--text-s);
  }

  .sign {
    display: grid;
    place-items: center;
    width: 2.5rem;
    height: 2.5rem;
    border-radius: var(--radius-m);
    background: var(--fill);
    color: var(--text-muted);
  }

  .sign.down {
    background: var(--warning-soft);
    color: var(--warning);
  }

  .space {
    display: grid;
    gap: 0.375rem;
  }

  .progress {
    height: 6px;
  }

  .safe {
    display: flex;
    align-items: center;
    gap: 0.375rem 0.625rem;
  }

  .reason {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .machine:has(.disks) {
    padding: var(--space-4) 0;
  }

  .disks {
    display: grid;
    grid-column: 1 / -1;
    gap: var(--space-2);
    margin-top: var(--space-2);
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .disk-sign {
    display: grid;
    place-items: center;
  }

  .silent {
    color: var(--warning);
  }

  .disk .space {
    gap: 2px;
  }

  .disk .progress {
    height: 3px;
  }

  .remark:empty {
    display: none;
  }

  .limits {
    padding-top: var(--space-3);
    border-top: 1px solid var(--line);
  }

  @container sheet (width > 52rem) {
    /* Screen readers skip the heads of the columns, so they need the question in each row. */
    .question {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }

  @container sheet (width <= 52rem) {
    .machine {
      grid-template-columns: auto minmax(0, 1fr) auto;
      gap: var(--space-3);
      padding: var(--space-4) 0;
    }

    .head {
      display: none;
    }

    .space,
    .safe {
      grid-column: 1 / -1;
    }

    .disk {
      grid-template-columns: auto minmax(0, 1fr) minmax(0, 1fr);
      gap: 0 var(--space-2);
    }

    .disk .space {
      grid-column: 3;
    }

    .remark {
      grid-column: 2 / -1;
    }

    .more {
      grid-area: 1 / 3;
    }

    .safe {
      flex-wrap: wrap;
    }

    .question {
      flex: 1 0 100%;
      font-size: var(--text-s);
    }
  }
</style>
