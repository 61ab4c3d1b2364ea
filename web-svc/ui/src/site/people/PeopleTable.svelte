<script lang="ts">
  import { Mail, ShieldCheck, Users } from 'lucide';
  import { onMount, untrack } from 'svelte';
  import { changeUser, type Role, type User, type UserPatch } from '../../api/accounts/accounts';
  import { listInvitations, withdrawInvitation, type Invitation } from '../../api/accounts/invitations';
  import { getGroups, SELECTED_PEOPLE_MAX } from '../../api/accounts/people';
  import { explain } from '../../api/problem';
  import ChoiceChip from '../../components/fields/ChoiceChip.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import SelectionBar from '../../components/SelectionBar.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { Selection } from '../../utilities/selection.svelte';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import ChangeNotices from '../mail/ChangeNotices.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import AddPerson from './AddPerson.svelte';
  import ChangePeople from './bulk/ChangePeople.svelte';
  import DemandFactor from './bulk/DemandFactor.svelte';
  import GroupList from './bulk/GroupList.svelte';
  import ImportPeople from './bulk/ImportPeople.svelte';
  import InvitationLink from './bulk/InvitationLink.svelte';
  import PeopleTools from './bulk/PeopleTools.svelte';
  import InvitationRow from './InvitationRow.svelte';
  import { PeopleList } from './people-list.svelte';
  import PersonDialog, { type PersonAction } from './PersonDialog.svelte';
  import PersonRow from './PersonRow.svelte';

  /** Below this number, everybody is visible at once. */
  const FILTER_FROM = 10;
  const TYPING_PAUSE_MS = 150;
  const REFRESH_MS = 30_000;
  /** The titles of the dialogs. */
  const TASKS = {
    add: m.people_add,
    class: m.people_invite_class,
    import: m.people_import,
    list: m.people_groups,
    factor: m.account_factor,
    role: m.people_change_role,
    groups: m.people_change_groups,
    invitation: m.people_invitation,
    notices: m.mail_notices,
  };

  const loading = new Attempt();
  const list = new PeopleList();
  let groups: string[] = $state.raw([]);
  let invitations: Invitation[] = $state.raw([]);
  /** Counts the requests for groups and invitations, so that a late answer changes nothing. */
  let restRequests = 0;
  let filter = $state('');
  let chosenGroup = $state<string>();
  let task: keyof typeof TASKS | null = $state(null);
  let shownInvitation: Invitation | null = $state.raw(null);
  let opened: { person: User; action: PersonAction; role?: Role } | null = $state.raw(null);

  const people = $derived(list.people);
  // The chosen group may have lost its name.
  const group = $derived(groups.find((name) => name === chosenGroup));
  const text = $derived(filter.trim());
  const hasFilters = $derived.by(() => (people?.length ?? 0) >= FILTER_FROM || filter !== '' || !!group || list.isFiltered);

  const selection = new Selection(() => people ?? []);
  const selected = $derived(selection.rows);
  const isAllSelected = $derived(
    selected.length >= SELECTED_PEOPLE_MAX || (selected.length === people?.length && selected.length > 0 && !list.hasMore),
  );

  onMount(() => {
    void loading.run(loadRest);
    const timer = setInterval(() => void refresh(), REFRESH_MS);
    return () => clearInterval(timer);
  });

  $effect(() => {
    const wanted = { text, group };
    const isTyping = text !== '' && text !== untrack(() => list.filter.text);
    const timer = setTimeout(() => void list.find(wanted).catch(fail), isTyping ? TYPING_PAUSE_MS : 0);
    return () => clearTimeout(timer);
  });

  function fail(error: unknown): void {
    loading.error = explain(error);
  }

  function load(): void {
    void loading.run(async () => void (await Promise.all([list.reload(), loadRest()])));
  }

  async function loadRest(): Promise<void> {
    const request = ++restRequests;
    const [allGroups, open] = await Promise.all([getGroups(), listInvitations()]);
    if (request !== restRequests) return;
    groups = allGroups.map(({ name }) => name).sort(new Intl.Collator(undefined, { numeric: true }).compare);
    invitations = open;
  }

  /** Shows who has joined meanwhile. Open menus and dialogs stay. */
  async function refresh(): Promise<void> {
    if (document.hidden || !people) return;
    // Without an answer, the next round asks again.
    await Promise.all([list.reload(), loadRest()]).catch(() => null);
  }

  function show(...changed: User[]): void {
    list.replace(changed);
    if (changed.some(({ id }) => id === session.user?.id)) void session.load();
    // The change may have added a group, or taken people out of the filter.
    void refresh();
  }

  async function toggleAll(): Promise<void> {
    if (isAllSelected) return selection.clear();
    selection.selectFirst(SELECTED_PEOPLE_MAX);
    if (!list.hasMore || selected.length >= SELECTED_PEOPLE_MAX) return;
    await list.extend(SELECTED_PEOPLE_MAX - selected.length).catch(fail);
    if (selected.length > 0) selection.selectFirst(SELECTED_PEOPLE_MAX);
  }

  function close(): void {
    task = null;
  }

  /** Saves at once. `back` undoes it. */
  async function change(person: User, patch: UserPatch, back: UserPatch, notice: string): Promise<void> {
    try {
      show(await changeUser(person.id, patch));
      toaster.show(notice, async () => show(await changeUser(person.id, back)));
    } catch (error) {
      const { what, todo } = explain(error);
      toaster.show(`${what}. ${todo}`);
    }
  }

  async function withdraw(invitation: Invitation): Promise<void> {
    try {
      await withdrawInvitation(invitation.id);
      restRequests += 1;
      invitations = invitations.filter((other) => other.id !== invitation.id);
      toaster.show(m.people_withdrawn());
    } catch (error) {
      toaster.show(explain(error).what);
    }
  }
</script>

<svelte:window onfocus={() => void refresh()} />

<div class="section-head">
  <h1>{m.shell_people()}</h1>
  <PeopleTools onTask={(chosen) => (task = chosen)} />
</div>

{#if loading.error}
  <Notice error={loading.error}>
    <TryAgain onLoad={load} />
  </Notice>
{:else}
  <!-- The actions replace the filter, so that selecting a person moves nothing. -->
  <div class="toolbar">
    {#if selected.length > 0}
      <SelectionBar
        count={selected.length}
        actions={[
          { label: m.people_role(), icon: ShieldCheck, run: () => (task = 'role') },
          { label: m.people_groups(), icon: Users, run: () => (task = 'groups') },
          ...(session.sendsMail ? [{ label: m.mail_title(), icon: Mail, run: () => (task = 'notices') }] : []),
        ]}
        onClear={() => selection.clear()}
      />
    {:else if hasFilters}
      <div class="filters">
        <input class="input filter" type="search" placeholder={m.people_find()} aria-label={m.people_find()} bind:value={filter} />
        {#if groups.length > 0}
          <ChoiceChip
            label={m.people_only_group()}
            value={group}
            choices={[{ label: m.people_all_groups() }, ...groups.map((value) => ({ value, label: value }))]}
            onChoose={(name) => (chosenGroup = name)}
          />
        {/if}
      </div>
    {:else if people}
      <p class="muted">{m.people_count({ count: people.length })}</p>
    {/if}
  </div>
  <table class="table" aria-busy={!people}>
    <thead>
      <tr>
        <th class="pick">
          <label>
            <input
              class="check"
              type="checkbox"
              bind:checked={() => isAllSelected, () => void toggleAll()}
              indeterminate={selected.length > 0 && !isAllSelected}
            />
            <span class="visually-hidden">{m.studio_select_all()}</span>
          </label>
        </th>
        <th>{m.people_name()}</th>
        <th class="role">{m.people_role()}</th>
        <th class="groups">{m.people_groups()}</th>
        <th class="space">{m.people_space()}</th>
        <th><span class="visually-hidden">{m.people_actions()}</span></th>
      </tr>
    </thead>
    <tbody>
      {#each people ?? [] as person (person.id)}
        <PersonRow
          {person}
          isSelected={selection.has(person)}
          onToggle={(isRange) => selection.toggle(person, isRange)}
          onChange={(patch, back, notice) => void change(person, patch, back, notice)}
          onAction={(action, role) => (opened = { person, action, role })}
        />
      {/each}
      {#if !people}
        {#each { length: 5 }, i (i)}<tr><td colspan="6"><span class="skeleton"></span></td></tr>{/each}
      {/if}
      {#if !filter && !group}
        {#each invitations as invitation (invitation.id)}
          <InvitationRow
            {invitation}
            onShow={() => ([shownInvitation, task] = [invitation, 'invitation'])}
            onWithdraw={() => void withdraw(invitation)}
          />
        {/each}
      {/if}
    </tbody>
  </table>
  {#if people?.length === 0}
    <p class="muted">{m.people_nobody_found()}</p>
  {:else if list.hasMore}
    <button class="button" type="button" onclick={() => void list.extend().catch(fail)}>{m.shell_load_more()}</button>
  {/if}
{/if}

<Dialog title={TASKS[task ?? 'add']()} bind:open={() => task !== null, close}>
  {#if task === 'add' || task === 'class'}
    <AddPerson isClass={task === 'class'} onAdd={load} onDone={close} />
  {:else if task === 'import'}
    <ImportPeople onImport={load} onDone={close} />
  {:else if task === 'list'}
    <GroupList onChange={load} />
  {:else if task === 'factor'}
    <DemandFactor onDone={close} />
  {:else if task === 'role' || task === 'groups'}
    <ChangePeople people={selected} part={task} onChange={(changed) => show(...changed)} onDone={close} />
  {:else if task === 'notices'}
    <ChangeNotices people={selected} onChange={(changed) => show(...changed)} onDone={close} />
  {:else if task === 'invitation' && shownInvitation}
    <InvitationLink invitation={shownInvitation} />
  {/if}
</Dialog>

{#if opened}
  {#key opened}
    <PersonDialog {...opened} onChange={show} onEnd={load} onClose={() => (opened = null)} />
  {/key}
{/if}

<style>
  .section-head {
    flex-wrap: wrap;
    justify-content: space-between;
  }

  /* If the buttons need more room, they move below the heading. */
  .section-head h1 {
    flex: none;
  }

  .toolbar {
    position: var(--sticky);
    z-index: 3;
    top: var(--topbar);
    display: grid;
    align-items: center;
    min-height: 3.5rem;
    background: var(--surface);
  }

  .filters {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-width: 0;
  }

  .filter {
    min-width: 0;
    max-width: 20rem;
  }

  .skeleton {
    display: block;
    width: 14rem;
    height: 1.25rem;
  }

  .table :global(td) {
    height: 4rem;
  }

  .table :global(:is(th, td):last-child) {
    width: 3.5rem;
    padding-inline: 0;
    text-align: right;
  }

  @container sheet (max-width: 52rem) {
    .table :global(.space) {
      display: none;
    }
  }

  @media (max-width: 39.99rem) {
    .table :global(:is(.role, .groups)) {
      display: none;
    }

    .table :global(td) {
      padding: var(--space-2) 0;
    }
  }
</style>
