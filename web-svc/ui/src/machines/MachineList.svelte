<script lang="ts">
  import { Check, Ellipsis, Hand, LogOut, Pencil, Server, ServerOff, TriangleAlert } from 'lucide';
  import Icon from '../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../components/Menu.svelte';
  import { formatBytes } from '../lib/format';
  import { m } from '../paraglide/messages';
  import MachineDetails from './changes/MachineDetails.svelte';
  import RemoveMachine from './changes/RemoveMachine.svelte';
  import { addressOf, type Health, type Machine, type StorageNode } from './health.svelte';
  import { describeReason, formatMoment } from './verdict-texts';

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
  let removed: { node: StorageNode; name: string } | null = $state.raw(null);

  function entries(machine: Machine): MenuEntry[] {
    const isOnly = machine.nodes.length === 1;
    // During a move, the server removes only dead nodes.
    const removable = machine.nodes.filter((node) => current.rebalance.phase === 'stable' || node.health === 'down');
    const removals = removable.map((node) => {
      const name = isOnly ? machine.name : addressOf(node.url);
      const label = isOnly ? m.machines_remove() : m.machines_remove_node({ name });
      return { label, icon: LogOut, onSelect: () => (removed = { node, name }) };
    });
    return [{ label: m.machines_details(), icon: Pencil, onSelect: () => (shown = machine) }, ...removals];
  }

  function status({ name, nodes }: Machine): string {
    const silent = nodes.find((node) => node.health === 'down');
    if (silent) return silent.health_since ? m.machines_silent_since({ time: formatMoment(silent.health_since) }) : m.machines_silent();
    const [node] = nodes;
    if (!node || nodes.length > 1) return m.machines_nodes({ count: nodes.length });
    if (current.rebalance.phase !== 'stable' && node.state === 'draining') return m.machines_leaving();
    if (current.rebalance.phase !== 'stable' && node.partitions === 0) return m.machines_joining();
    if (node.zone !== 'default') return node.zone;
    return addressOf(node.url).startsWith(`${name}:`) ? '' : addressOf(node.url);
  }
</script>

<section aria-label={m.machines_title()}>
  <div class="machine head" aria-hidden="true">
    <span></span>
    <span>{m.machines_machine()}</span>
    <span>{m.machines_space()}</span>
    <span>{m.machines_question()}</span>
  </div>
  <ul>
    {#each current.machines as machine (machine.nodes[0]?.id)}
      {@const { name, capacity_bytes, free_bytes, switch_off } = machine}
      {@const down = machine.nodes.some((node) => node.health === 'down')}
      {@const share = capacity_bytes > 0 ? 1 - free_bytes / capacity_bytes : 0}
      {@const answer = ANSWERS[switch_off.answer] ?? ANSWERS['check-first']}
      <li class="machine">
        <span class={['sign', { down }]}><Icon icon={down ? ServerOff : Server} /></span>
        <div class="name">
          <strong>{name}</strong>
          <span class="muted">{status(machine)}</span>
        </div>
        <div class="space">
          <span class={['progress', { warning: share > FULL_SHARE }]} style:--value={share}></span>
          <span class="muted number">
            {capacity_bytes > 0
              ? m.machines_free_of({ free: formatBytes(free_bytes), total: formatBytes(capacity_bytes) })
              : m.machines_unknown()}
          </span>
        </div>
        <div class="safe">
          <span class="question">{m.machines_question()}</span>
          <span class={['badge', switch_off.answer === 'yes' ? 'good' : 'warning']}><Icon icon={answer.icon} small />{answer.label()}</span>
          <span class="muted reason">{describeReason(switch_off)}</span>
        </div>
        <div class="more"><Menu label={m.machines_more({ name })} entries={entries(machine)}><Icon icon={Ellipsis} /></Menu></div>
      </li>
    {/each}
  </ul>
  <p class="muted limits">{m.machines_blind_spots()}</p>
</section>
{#if shown}<MachineDetails machine={shown} onClose={() => (shown = null)} />{/if}
{#if removed}<RemoveMachine {...removed} {current} onClose={() => (removed = null)} />{/if}

<style>
  .machine {
    display: grid;
    grid-template-columns: 2.5rem minmax(7rem, 1.1fr) minmax(9rem, 1.1fr) minmax(14rem, 2.2fr) var(--control);
    align-items: center;
    gap: var(--space-1) var(--space-5);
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
