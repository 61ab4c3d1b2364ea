<script lang="ts">
  import { untrack } from 'svelte';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatBytes } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import type { Machine } from '../health.svelte';
  import { nameMachine } from './machine-changes';

  interface Props {
    machine: Machine;
    onClose(): void;
  }
  const { machine, onClose }: Props = $props();

  const NAME_CHARS_MAX = 64;

  const attempt = new Attempt();
  const id = $props.id();
  let open = $state(true);
  let name = $state(untrack(() => machine.name));

  $effect(() => {
    if (!open) onClose();
  });

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const [node] = machine.nodes;
    if (node && (await attempt.run(() => nameMachine(node, name)))) open = false;
  }
</script>

<Dialog title={machine.name} bind:open>
  <form class="field" id="{id}-form" onsubmit={(event) => void save(event)}>
    <label for={id}>{m.machines_name()}</label>
    <input {id} class="input" bind:value={name} maxlength={NAME_CHARS_MAX} aria-describedby="{id}-hint" data-focus />
    <p class="hint" id="{id}-hint">{m.machines_name_hint()}</p>
  </form>
  {#each machine.nodes as node (node.id)}
    <dl>
      <dt>{m.machines_address()}</dt>
      <dd>{node.url}</dd>
      <dt>{m.machines_zone()}</dt>
      <dd>{node.zone}</dd>
      <dt>{m.machines_stored()}</dt>
      <dd>{node.health === 'down' ? m.machines_unknown() : formatBytes(node.used_bytes)}</dd>
      <dt>{m.machines_version()}</dt>
      <dd>{node.version ?? m.machines_unknown()}</dd>
    </dl>
  {/each}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  {#snippet footer()}
    <button class="button quiet" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form="{id}-form" disabled={attempt.busy}>{m.shell_save()}</button>
  {/snippet}
</Dialog>

<style>
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-1) var(--space-5);
  }

  dt {
    color: var(--text-muted);
  }

  dd {
    overflow-wrap: anywhere;
  }
</style>
