<script lang="ts">
  import { Pencil, Trash2, UserCog } from 'lucide';
  import { onMount, tick } from 'svelte';
  import { foldedName, GROUP_CHARS_MAX } from '../../../api/accounts/accounts';
  import { addGroup, deleteGroup, getGroups, renameGroup, type Group } from '../../../api/accounts/people';
  import { explain, readsServerTexts, RequestFailed, type Explanation } from '../../../api/problem';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatList } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import NameLeaders from '../classes/NameLeaders.svelte';
  import { aboutShares } from './about-shares';
  import UnusedShares from './UnusedShares.svelte';

  type Action = 'rename' | 'delete' | 'lead';

  interface Props {
    /** Runs after people or invitations may have changed. */
    onChange(): void;
  }
  const { onChange }: Props = $props();

  const attempt = new Attempt();
  let groups: Group[] = $state.raw([]);
  let name = $state('');
  let nameField: HTMLInputElement | undefined = $state();
  let opened: { group: string; action: Action } | null = $state.raw(null);
  let newName = $state('');
  /** An empty group that has the name which another one is about to get. */
  const earlier = $derived.by(() => {
    const others = opened?.action === 'rename' ? groups.filter((group) => group.name !== opened?.group) : [];
    return others.find((group) => group.members === 0 && !group.from_provider && foldedName(group.name) === foldedName(newName));
  });

  onMount(() => attempt.load(load));

  async function load(): Promise<void> {
    groups = await getGroups();
  }

  function explainRefusal(error: unknown, wanted: string): Explanation {
    if (!(error instanceof RequestFailed) || error.problem.status !== 409) return explain(error);
    const other = groups.find((group) => group.name !== opened?.group && foldedName(group.name) === foldedName(wanted));
    const detail = readsServerTexts() ? error.problem.detail : undefined;
    const todo = other ? m.people_group_exists({ group: other.name }) : (detail ?? m.people_group_refused_hint());
    return { what: m.people_group_refused(), why: null, todo, reference: null };
  }

  async function save(event: Event, wanted: string, change: () => Promise<void>): Promise<void> {
    event.preventDefault();
    const saving = () => change().then(load);
    if (!(await attempt.run(saving, (error) => explainRefusal(error, wanted)))) return;
    opened = null;
    name = '';
    onChange();
    await tick();
    nameField?.focus();
  }

  async function replaceEarlier(group: string): Promise<void> {
    const wanted = newName;
    if (earlier) await deleteGroup(earlier.name);
    await load();
    await renameGroup(group, wanted);
  }

  function aboutLeaders({ leaders = [] }: Group): string {
    return leaders.length > 0 ? m.people_led_by({ names: formatList(leaders.map((leader) => leader.display_name)) }) : '';
  }

  async function showLeaders(): Promise<void> {
    opened = null;
    await attempt.run(load);
    nameField?.focus();
  }

  function open(group: string, action: Action): void {
    opened = { group, action };
    newName = group;
  }
</script>

<form onsubmit={(event) => save(event, name, () => addGroup(name))}>
  <input
    class="input"
    required
    maxlength={GROUP_CHARS_MAX}
    aria-label={m.people_group_name()}
    placeholder={m.people_group_name()}
    bind:this={nameField}
    bind:value={name}
  />
  <button class="button primary" type="submit" disabled={attempt.busy}>{m.people_add_group()}</button>
</form>
{#if name}<UnusedShares names={[name]} />{/if}
{#if attempt.error}<Notice error={attempt.error} />{/if}
<p class="muted">{m.people_groups_explained()}</p>
<ul>
  {#each groups as entry (entry.name)}
    {const { name: group, members, from_provider, shares, leaders = [] } = $derived(entry)}
    <li>
      {#if opened?.group === group && opened.action === 'lead'}
        <NameLeaders {group} leaders={leaders.map((leader) => leader.name)} onSave={showLeaders} onCancel={showLeaders} />
      {:else if opened?.group === group}
        <form
          onsubmit={(event) => save(event, newName, () => (opened?.action === 'rename' ? renameGroup(group, newName) : deleteGroup(group)))}
        >
          {#if opened.action === 'rename'}
            <input
              class="input"
              required
              maxlength={GROUP_CHARS_MAX}
              aria-label={m.people_new_name()}
              bind:value={newName}
              {@attach (field) => field.select()}
            />
            <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_save()}</button>
            <button class="button" type="button" onclick={() => (opened = null)}>{m.shell_cancel()}</button>
          {:else}
            <p>{m.people_delete_group_question({ group })} {aboutShares(shares)}</p>
            <button class="button danger" type="submit" disabled={attempt.busy}>{m.home_delete()}</button>
            <button class="button" type="button" onclick={() => (opened = null)} {@attach (button) => button.focus()}>
              {m.shell_cancel()}
            </button>
          {/if}
        </form>
        {#if earlier}
          <div class="notice warning" role="status">
            <div>
              <strong>{m.people_earlier_group({ group: earlier.name })}</strong>
              <p>{aboutShares(earlier.shares)} {m.people_earlier_group_hint()}</p>
            </div>
            <button
              class="button danger"
              type="button"
              disabled={attempt.busy}
              onclick={(event) => save(event, '', () => replaceEarlier(group))}
            >
              {m.people_replace_group()}
            </button>
          </div>
        {/if}
      {:else}
        <p>
          <strong>{group}</strong>
          <span class="muted">
            {[m.people_count({ count: members }), from_provider && m.people_from_provider(), aboutLeaders(entry), aboutShares(shares)]
              .filter(Boolean)
              .join(' · ')}
          </span>
        </p>
        {#if members === 0 && !from_provider}
          <button class="icon-button" type="button" aria-label={m.people_delete_group({ group })} onclick={() => open(group, 'delete')}>
            <Icon icon={Trash2} />
          </button>
        {/if}
        <button
          class="icon-button"
          type="button"
          aria-label={m.people_leaders_of({ group })}
          title={m.people_leaders_of({ group })}
          onclick={() => open(group, 'lead')}
        >
          <Icon icon={UserCog} />
        </button>
        {#if !from_provider}
          <button class="icon-button" type="button" aria-label={m.people_rename_group({ group })} onclick={() => open(group, 'rename')}>
            <Icon icon={Pencil} />
          </button>
        {/if}
      {/if}
    </li>
  {/each}
</ul>

<style>
  li,
  form {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }

  .notice {
    flex-basis: 100%;
  }

  li {
    flex-wrap: wrap;
    min-height: 3.5rem;
    padding-block: var(--space-1);
    border-top: 1px solid var(--line);
  }

  li form,
  li p,
  input {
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
