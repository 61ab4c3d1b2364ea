<script lang="ts">
  import { KeyRound, Link } from 'lucide';
  import { addUser, generatePassword, listUsers, NAME_CHARS_MAX, type Role, type User } from '../../api/accounts/accounts';
  import { addInvitation, explainJoining, type Invitation } from '../../api/accounts/invitations';
  import { freeName } from '../../components/fields/free-name';
  import UserNameField from '../../components/fields/UserNameField.svelte';
  import { INVITATION_USES_MAX, PAGE_PEOPLE_MAX } from '../../api/accounts/people';
  import { explain } from '../../api/problem';
  import CopyField from '../../components/fields/CopyField.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { copyText } from '../../utilities/clipboard';
  import { session } from '../../api/session.svelte';
  import AddressField from '../mail/AddressField.svelte';
  import { m } from '../../paraglide/messages';
  import InvitationLink from './bulk/InvitationLink.svelte';
  import GroupsField from './GroupsField.svelte';
  import RoleField from './RoleField.svelte';

  interface Props {
    /** True to invite many people with one link. */
    isClass?: boolean;
    onAdd(): void;
    onDone(): void;
  }
  const { isClass = false, onAdd, onDone }: Props = $props();

  const WAYS = [
    { value: 'invitation', icon: Link, name: m.people_by_link, explanation: m.people_by_link_hint },
    { value: 'account', icon: KeyRound, name: m.people_by_password, explanation: m.people_by_password_hint },
  ];
  const group = $props.id();
  const attempt = new Attempt();
  let way = $state('invitation');
  let name = $state('');
  let displayName = $state('');
  let email = $state('');
  let role: Role = $state('viewer');
  let groups: string[] = $state([]);
  let classSize = $state(30);
  let invitation: Invitation | null = $state.raw(null);
  let isCopied = $state(false);
  let account: { user: User; password: string } | null = $state.raw(null);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const isAdded = await (way === 'invitation' ? attempt.run(invite, explain) : attempt.run(create, explainJoining));
    if (isAdded) onAdd();
  }

  async function invite(): Promise<void> {
    const added = addInvitation(role, groups, isClass ? classSize : 1, email || undefined);
    const copying = copyText(added.then(({ url }) => url));
    invitation = await added;
    isCopied = await copying;
  }

  async function create(): Promise<void> {
    const password = generatePassword();
    const user = await addUser({
      name: name.trim(),
      display_name: displayName.trim() || undefined,
      password,
      role,
      groups,
      email: email || undefined,
    });
    account = { user, password };
  }

  /** The next person often has the same role and groups. */
  function again(): void {
    invitation = account = null;
    isCopied = false;
    name = displayName = email = '';
  }

  async function findFree(wanted: string): Promise<string> {
    const similar = await listUsers(wanted, PAGE_PEOPLE_MAX);
    return freeName(
      wanted,
      similar.map((person) => person.name),
    );
  }
</script>

{#snippet done()}
  <div class="form-buttons">
    {#if !isClass}<button class="button" type="button" onclick={again}>{m.people_add_another()}</button>{/if}
    <button class="button primary" type="button" data-focus onclick={onDone}>{m.shell_done()}</button>
  </div>
{/snippet}

{#if invitation}
  <InvitationLink {invitation} {isCopied} />
  {@render done()}
{:else if account}
  <p>{m.people_created({ name: account.user.display_name })}</p>
  <CopyField label={m.account_user_name()} value={account.user.name} />
  <CopyField label={m.people_first_password()} value={account.password} />
  {@render done()}
{:else}
  <form class="form" onsubmit={submit}>
    {#if isClass}
      <label class="field">
        {m.people_class_size()}
        <input class="input" type="number" required min="1" max={INVITATION_USES_MAX} bind:value={classSize} />
        <span class="hint">{m.people_class_size_hint()}</span>
      </label>
    {:else}
      <fieldset class="choices" aria-label={m.people_add()}>
        {#each WAYS as choice (choice.value)}
          <label class="choice">
            <Icon icon={choice.icon} />
            <span><strong>{choice.name()}</strong><span class="hint">{choice.explanation()}</span></span>
            <input class="check" type="radio" name={group} value={choice.value} bind:group={way} />
          </label>
        {/each}
      </fieldset>
    {/if}
    {#if way === 'account'}
      <UserNameField bind:value={name} {findFree} isOwn={false} />
      <label class="field">
        {m.people_full_name_optional()}
        <input class="input" autocomplete="off" maxlength={NAME_CHARS_MAX} bind:value={displayName} />
      </label>
    {/if}
    {#if session.sendsMail && !isClass}
      <AddressField
        label={m.mail_address_optional()}
        hint={way === 'invitation' ? m.mail_invitation_hint() : undefined}
        bind:value={email}
      />
    {/if}
    <GroupsField bind:groups />
    <RoleField bind:value={role} />
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <div class="form-buttons">
      <button class="button primary" type="submit" disabled={attempt.busy}>
        {way === 'invitation' ? m.people_create_invitation() : m.people_create_account()}
      </button>
    </div>
  </form>
{/if}
