<script lang="ts">
  import { FileUp, GraduationCap, Mail, QrCode, RotateCw, ShieldCheck, Smartphone, UserPlus, Users } from 'lucide';
  import { onMount } from 'svelte';
  import { changeUser, explainUserChange, foldedName, listUsers, type Role, type User, type UserPatch } from '../api/accounts';
  import { listInvitations, withdrawInvitation, type Invitation } from '../api/invitations';
  import { SELECTED_PEOPLE_MAX } from '../api/people';
  import { explain } from '../api/problem';
  import ChoiceChip from '../cards/ChoiceChip.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Icon from '../components/Icon.svelte';
  import Notice from '../components/Notice.svelte';
  import SelectionBar from '../components/SelectionBar.svelte';
  import { Attempt } from '../lib/attempt.svelte';
  import { Selection } from '../lib/selection.svelte';
  import { session } from '../lib/session.svelte';
  import { toaster } from '../lib/toast.svelte';
  import ChangeNotices from '../mail/ChangeNotices.svelte';
  import { m } from '../paraglide/messages';
  import AddPerson from './AddPerson.svelte';
  import ChangePeople from './bulk/ChangePeople.svelte';
  import DemandFactor from './bulk/DemandFactor.svelte';
  import GroupList from './bulk/GroupList.svelte';
  import ImportPeople from './bulk/ImportPeople.svelte';
  import InvitationLink from './bulk/InvitationLink.svelte';
  import InvitationRow from './InvitationRow.svelte';
  import PersonDialog, { type PersonAction } from './PersonDialog.svelte';
  import PersonRow from './PersonRow.svelte';

  /** Large schools have thousands of people, and nobody reads them all. */
  const SHOWN_STEP = 100;
  /** Below this number, everybody is visible at once. */
  const FILTER_FROM = 10;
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
  let people: User[] | null = $state.raw(null);
  let invitations: Invitation[] = $state.raw([]);
  let filter = $state('');
  let chosenGroup = $state<string>();
  let shownMax = $state(SHOWN_STEP);
  let task: keyof typeof TASKS | null = $state(null);
  let shownInvitation: Invitation | null = $state.raw(null);
  let opened: { person: User; action: PersonAction; role?: Role } | null = $state.raw(null);

  const groups = $derived.by(() => {
    const names = (people ?? []).flatMap((person) => person.groups);
    return [...new Set(names)].sort((a, b) => a.localeCompare(b, undefined, { numeric: true }));
  });
  const hasFilters = $derived.by(() => (people?.length ?? 0) >= FILTER_FROM || filter !== '' || chosenGroup !== undefined);
  /** The exact name of a group means only this group, so that "1a" does not find 11a. */
  const typedGroups = $derived(groups.filter((name) => foldedName(name) === foldedName(filter)));
  // The chosen group may have lost its members or its name.
  const group = $derived(groups.find((name) => name === chosenGroup));
  const matching = $derived.by(() => {
    const part = foldedName(filter);
    const has = (text: string): boolean => foldedName(text).includes(part);
    const fits = (name: string): boolean => (typedGroups.length > 0 ? typedGroups.includes(name) : has(name));
    const members = (people ?? []).filter((person) => !group || person.groups.includes(group));
    return members.filter((person) => has(person.display_name) || has(person.name) || person.groups.some(fits));
  });

  const selection = new Selection(() => matching);
  const selected = $derived(selection.rows);
  const isAllSelected = $derived(selected.length > 0 && selected.length >= Math.min(matching.length, SELECTED_PEOPLE_MAX));

  onMount(() => {
    load();
    const timer = setInterval(() => void refresh(), REFRESH_MS);
    return () => clearInterval(timer);
  });

  function load(): void {
    void loading.run(async () => {
      [people, invitations] = await Promise.all([listUsers(), listInvitations()]);
    });
  }

  /** Shows who has joined meanwhile. Open menus and dialogs stay. */
  async function refresh(): Promise<void> {
    if (document.hidden || !people) return;
    const shown = { people, invitations };
    // Without an answer, the next round asks again.
    const fresh = await Promise.all([listUsers(), listInvitations()]).catch(() => null);
    // Somebody may have changed the list in the meantime.
    if (fresh && shown.people === people && shown.invitations === invitations) [people, invitations] = fresh;
  }

  function show(...changed: User[]): void {
    const copies = new Map(changed.map((person) => [person.id, person]));
    people = (people ?? []).map((person) => copies.get(person.id) ?? person);
    if (copies.has(session.user?.id ?? '')) void session.load();
  }

  function toggleAll(): void {
    if (isAllSelected) selection.clear();
    else selection.selectFirst(SELECTED_PEOPLE_MAX);
  }

  function close(): void {
    task = null;
  }

  /** Saves at once. `back` undoes it. */
  async function change(person: User, patch: UserPatch, back: UserPatch, text: string): Promise<void> {
    try {
      show(await changeUser(person.id, patch));
      toaster.show(text, async () => show(await changeUser(person.id, back)));
    } catch (error) {
      const { what, todo } = explainUserChange(error);
      toaster.show(`${what}. ${todo}`);
    }
  }

  async function withdraw(invitation: Invitation): Promise<void> {
    try {
      await withdrawInvitation(invitation.id);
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
  <div class="chips">
    <button class="button" type="button" onclick={() => (task = 'list')}><Icon icon={Users} />{m.people_groups()}</button>
    <a class="button" href="/year-end"><Icon icon={GraduationCap} />{m.year_title()}</a>
    <button class="button" type="button" onclick={() => (task = 'factor')}><Icon icon={Smartphone} />{m.account_factor()}</button>
    <button class="button" type="button" onclick={() => (task = 'import')}><Icon icon={FileUp} />{m.people_import()}</button>
    <button class="button" type="button" onclick={() => (task = 'class')}><Icon icon={QrCode} />{m.people_invite_class()}</button>
    <button class="button primary" type="button" onclick={() => (task = 'add')}><Icon icon={UserPlus} />{m.people_add()}</button>
  </div>
</div>

{#if loading.error}
  <Notice error={loading.error}>
    <button class="button" type="button" onclick={load}><Icon icon={RotateCw} />{m.shell_try_again()}</button>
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
              bind:checked={() => isAllSelected, toggleAll}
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
      {#each matching.slice(0, shownMax) as person (person.id)}
        <PersonRow
          {person}
          isSelected={selection.has(person)}
          onToggle={(isRange) => selection.toggle(person, isRange)}
          onChange={(patch, back, text) => void change(person, patch, back, text)}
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
  {#if people && matching.length === 0}
    <p class="muted">{m.people_nobody_found()}</p>
  {:else if matching.length > shownMax}
    <button class="button" type="button" onclick={() => (shownMax += SHOWN_STEP)}>{m.shell_load_more()}</button>
  {/if}
{/if}

<Dialog title={TASKS[task ?? 'add']()} bind:open={() => task !== null, close}>
  {#if task === 'add' || task === 'class'}
    <AddPerson people={people ?? []} isClass={task === 'class'} onAdd={load} onDone={close} />
  {:else if task === 'import'}
    <ImportPeople onImport={load} onDone={close} />
  {:else if task === 'list'}
    <GroupList people={people ?? []} onChange={load} />
  {:else if task === 'factor'}
    <DemandFactor people={people ?? []} onDone={close} />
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
    <PersonDialog {...opened} people={people ?? []} onChange={show} onEnd={load} onClose={() => (opened = null)} />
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
    position: sticky;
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
