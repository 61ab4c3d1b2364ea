<script lang="ts">
  import { EllipsisVertical, KeyRound, Mail, QrCode, UserMinus, UserPlus, X } from 'lucide';
  import { onMount } from 'svelte';
  import { listInvitations, withdrawInvitation, type Invitation } from '../../../api/accounts/invitations';
  import { getMembers, removeMember, type GroupMember } from '../../../api/accounts/people';
  import Avatar from '../../../components/Avatar.svelte';
  import Dialog from '../../../components/Dialog.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../../components/menu/Menu.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatDate } from '../../../utilities/format';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';
  import InvitationLink from '../bulk/InvitationLink.svelte';
  import PasswordLink from '../bulk/PasswordLink.svelte';
  import InviteViewers from './InviteViewers.svelte';

  interface Props {
    group: string;
  }
  const { group }: Props = $props();

  type Task = { name: 'invite' } | { name: 'show'; invitation: Invitation } | { name: 'link' | 'remove'; member: GroupMember };

  const attempt = new Attempt();
  let members: GroupMember[] | null = $state.raw(null);
  let invitations: Invitation[] = $state.raw([]);
  let task: Task | null = $state.raw(null);

  const title = $derived.by(() => {
    if (task?.name === 'remove') return m.people_take_out_title({ name: task.member.display_name, group });
    return task?.name === 'link' ? m.people_password_link() : m.people_invite_to({ group });
  });

  onMount(() => attempt.load(load));

  async function load(): Promise<void> {
    const [people, open] = await Promise.all([getMembers(group), listInvitations()]);
    members = people;
    invitations = open.filter(({ groups }) => groups.includes(group));
  }

  async function change(request: Promise<void>, done: string): Promise<void> {
    task = null;
    if (await attempt.run(() => request.then(load))) toaster.show(done);
  }

  function takeOut({ id, display_name: name }: GroupMember): void {
    void change(removeMember(group, id), m.people_taken_out({ name, group }));
  }

  function memberEntries(member: GroupMember): MenuEntry[] {
    const link: MenuEntry = { label: m.people_password_link(), icon: KeyRound, onSelect: () => (task = { name: 'link', member }) };
    const remove: MenuEntry = { label: m.people_take_out(), icon: UserMinus, onSelect: () => (task = { name: 'remove', member }) };
    return [...(member.allows_password_link ? [link] : []), ...(member.from_provider ? [] : [remove])];
  }

  function invitationEntries(invitation: Invitation): MenuEntry[] {
    return [
      { label: m.people_show_qr_code(), icon: QrCode, onSelect: () => (task = { name: 'show', invitation }) },
      { label: m.people_withdraw(), icon: X, onSelect: () => void change(withdrawInvitation(invitation.id), m.people_withdrawn()) },
    ];
  }
</script>

<section>
  <header>
    <div>
      <h2>{group}</h2>
      {#if members}<span class="muted">{m.people_count({ count: members.length })}</span>{/if}
    </div>
    <button class="button primary" type="button" onclick={() => (task = { name: 'invite' })}>
      <Icon icon={UserPlus} />{m.people_invite_new()}
    </button>
  </header>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <ul>
    {#each invitations as invitation (invitation.id)}
      {const { uses, uses_max: count, expires_at } = $derived(invitation)}
      <li>
        <span class="avatar"><Icon icon={Mail} small /></span>
        <div>
          <strong>{m.people_invitation()}</strong>
          <span class="muted">{m.people_invitation_uses({ uses, count, date: formatDate(expires_at) })}</span>
        </div>
        <Menu label={m.shell_more_about({ title: m.people_invitation() })} entries={invitationEntries(invitation)}>
          <Icon icon={EllipsisVertical} />
        </Menu>
      </li>
    {/each}
    {#each members ?? [] as member (member.id)}
      {const entries = $derived(memberEntries(member))}
      <li>
        <Avatar name={member.display_name} />
        <div>
          <strong>{member.display_name}</strong>
          <span class="muted">{[member.name, member.from_provider && m.people_from_provider()].filter(Boolean).join(' · ')}</span>
        </div>
        {#if entries.length > 0}
          <Menu label={m.shell_more_about({ title: member.display_name })} {entries}><Icon icon={EllipsisVertical} /></Menu>
        {/if}
      </li>
    {/each}
  </ul>
</section>

<Dialog {title} bind:open={() => task !== null, (open) => (task = open ? task : null)}>
  {#if task?.name === 'invite'}
    <InviteViewers {group} onAdd={() => void attempt.run(load)} />
  {:else if task?.name === 'show'}
    <InvitationLink invitation={task.invitation} />
  {:else if task?.name === 'link'}
    <PasswordLink person={task.member} />
  {:else if task?.name === 'remove'}
    {const { member } = $derived(task)}
    <p>{m.people_take_out_hint()}</p>
    <div class="form-buttons">
      <button class="button" type="button" data-focus onclick={() => (task = null)}>{m.shell_cancel()}</button>
      <button class="button danger" type="button" onclick={() => takeOut(member)}>{m.people_take_out()}</button>
    </div>
  {/if}
</Dialog>

<style>
  section {
    max-width: 44rem;
  }

  header,
  li {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-height: 3.5rem;
    padding-block: var(--space-2);
  }

  header div,
  li div {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  li {
    border-top: 1px solid var(--line);
  }

  strong {
    display: block;
    font-weight: 600;
  }

  .avatar {
    background: var(--fill);
    color: var(--text-muted);
  }

  .muted {
    font-size: var(--text-s);
  }
</style>
