<script lang="ts">
  import { Users, X } from 'lucide';
  import { onMount } from 'svelte';
  import { findPeople, listGroups, type Sharee } from '../../api/accounts/accounts';
  import type { SharedWith } from '../../api/video';
  import Avatar from '../../components/Avatar.svelte';
  import Icon from '../../components/Icon.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { aboutSharee } from './about-sharee';
  import PickField from './PickField.svelte';

  interface Props {
    value: SharedWith;
    onChange(value: SharedWith, text: string): void;
    /** The name of the video's owner, or null for the signed-in person. */
    owner: string | null;
    /** True for the editors of a collection, instead of the people who can watch. */
    areEditors?: boolean;
  }
  const { value, onChange, owner, areEditors = false }: Props = $props();

  /** Videos name people by their user names. More of them are not worth the requests. */
  const LOOKED_UP_MAX = 10;
  const FIELDS = { person: 'users', group: 'groups' } as const;

  const label = $derived(areEditors ? m.sharing_editors_add() : m.sharing_add());
  const isMine = $derived(!owner || owner === session.user?.display_name);

  /** Details of people and groups, by kind and name. */
  let known: Record<string, Sharee> = $state.raw({});
  const sharees = $derived([...value.groups.map((name) => describe('group', name)), ...value.users.map((name) => describe('person', name))]);

  onMount(() => {
    if (value.groups.length > 0) void lookUp(listGroups());
    for (const name of value.users.slice(0, LOOKED_UP_MAX)) void lookUp(findPeople(name));
  });

  function describe(kind: Sharee['kind'], name: string): Sharee {
    return known[`${kind} ${name}`] ?? { kind, name, label: name, members: null };
  }

  /** Without an answer, the list shows the names alone. */
  async function lookUp(finding: Promise<Sharee[]>): Promise<void> {
    remember(await finding.catch(() => []));
  }

  function remember(found: Sharee[]): void {
    known = { ...known, ...Object.fromEntries(found.map((sharee) => [`${sharee.kind} ${sharee.name}`, sharee])) };
  }

  function isListed({ kind, name }: Sharee): boolean {
    return value[FIELDS[kind]].includes(name);
  }

  function isMe({ kind, name }: Sharee): boolean {
    return kind === 'person' && name === session.user?.name;
  }

  function add(sharee: Sharee): void {
    if (isListed(sharee)) return;
    remember([sharee]);
    const field = FIELDS[sharee.kind];
    onChange({ ...value, [field]: [...value[field], sharee.name] }, m.sharing_added({ name: sharee.label }));
  }

  function remove(sharee: Sharee | undefined): void {
    if (!sharee) return;
    const field = FIELDS[sharee.kind];
    onChange({ ...value, [field]: value[field].filter((name) => name !== sharee.name) }, m.sharing_removed({ name: sharee.label }));
  }
</script>

<div>
  <PickField
    {label}
    labelShown={false}
    placeholder={label}
    accepts={(sharee) => !isListed(sharee) && !isMe(sharee)}
    onPick={add}
  />
  <ul aria-label={areEditors ? m.sharing_editors() : m.sharing_people()}>
    <li>
      <Avatar name={owner ?? session.user?.display_name ?? ''} />
      <div><strong>{isMine ? m.sharing_you() : owner}</strong><span class="muted">{m.sharing_owner()}</span></div>
    </li>
    {#each sharees as sharee (`${sharee.kind} ${sharee.name}`)}
      <li>
        {#if sharee.kind === 'group'}<span class="avatar"><Icon icon={Users} small /></span>{:else}<Avatar name={sharee.label} />{/if}
        <div><strong>{sharee.label}</strong><span class="muted">{aboutSharee(sharee)}</span></div>
        <button class="icon-button" type="button" aria-label={m.sharing_remove({ name: sharee.label })} onclick={() => remove(sharee)}><Icon icon={X} /></button>
      </li>
    {/each}
  </ul>
  {#if !areEditors}<p class="muted">{m.sharing_admins()}</p>{/if}
</div>

<style>
  ul {
    margin-top: var(--space-2);
  }

  li {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-height: 3.25rem;
    padding: 0.25rem 0;
  }

  li > div {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  strong {
    display: block;
    font-weight: 600;
  }

  .muted {
    font-size: var(--text-s);
  }
</style>
