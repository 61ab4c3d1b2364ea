<script lang="ts">
  import { X } from 'lucide';
  import { GROUP_CHARS_MAX, type Sharee } from '../../api/accounts/accounts';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import UnusedShares from './bulk/UnusedShares.svelte';
  import PickField from '../../video/audience/PickField.svelte';

  interface Props {
    groups: string[];
    label?: string;
  }
  let { groups = $bindable(), label = m.people_groups() }: Props = $props();

  function create(text: string): Sharee {
    const name = [...text].slice(0, GROUP_CHARS_MAX).join('');
    return { kind: 'group', name, label: name, members: 0 };
  }
</script>

<PickField
  {label}
  hint={m.people_groups_hint()}
  accepts={({ kind, name }) => kind === 'group' && !groups.includes(name)}
  {create}
  onPick={({ name }) => (groups = [...new Set([...groups, name])])}
>
  {#each groups as group (group)}
    <span class="badge">
      {group}
      <button type="button" aria-label={m.people_remove_group({ group })} onclick={() => (groups = groups.filter((other) => other !== group))}>
        <Icon icon={X} />
      </button>
    </span>
  {/each}
</PickField>
<UnusedShares names={groups} />

<style>
  .badge {
    height: 1.75rem;
    padding-right: 0.125rem;
    color: var(--text);
  }

  button {
    position: relative;
    display: grid;
    place-items: center;
    width: 1.5rem;
    height: 1.5rem;
    padding: 0;
    border: 0;
    border-radius: var(--radius-s);
    background: none;
    color: var(--text-muted);
  }

  /* A 44 px touch target around it. */
  @media (pointer: coarse) {
    button::after {
      position: absolute;
      inset: -10px;
      content: '';
    }
  }

  button:hover {
    background: var(--fill-strong);
    color: var(--text);
  }
</style>
