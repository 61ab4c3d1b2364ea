<script lang="ts">
  import { untrack } from 'svelte';
  import { userNameFor } from '../../components/fields/free-name';
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import UserNameField from '../../components/fields/UserNameField.svelte';
  import { NAME_CHARS_MAX } from '../../api/accounts/accounts';
  import { explainJoining, findFreeName, type InvitationView } from '../../api/accounts/invitations';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatList } from '../../utilities/format';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Entrance from './Entrance.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import picture from './pictures/aurora.webp';
  import ProviderLink from './ProviderLink.svelte';

  interface Props {
    token: string;
    invitation: InvitationView;
  }
  const { token, invitation }: Props = $props();

  const attempt = new Attempt();
  const requestedName = untrack(() => invitation.requested_name ?? '');
  let suggested = userNameFor(requestedName);
  let displayName = $state(requestedName);
  let name = $state(suggested);
  let password = $state('');

  const title = $derived(invitation.invited_by ? m.account_invited_by({ name: invitation.invited_by }) : m.account_invited());
  const hint = $derived.by(() => {
    const purpose = invitation.role === 'viewer' ? m.account_join_to_watch() : m.account_join_to_share();
    const groups = invitation.groups.length > 0 ? m.account_join_groups({ groups: formatList(invitation.groups) }) : '';
    const other = session.hasAccount ? m.account_join_another({ name: session.user?.display_name ?? '' }) : '';
    return [purpose, groups, other].filter(Boolean).join(' ');
  });

  /** Follows the person's name until they choose another user name. */
  function suggest(): void {
    if (name === suggested) name = suggested = userNameFor(displayName);
  }

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const account = { name: name.trim(), password, display_name: displayName.trim() || undefined };
    if (await attempt.run(() => session.join(token, account), explainJoining)) navigation.replace('/');
  }
</script>

<Entrance {title} {hint} {picture}>
  <form onsubmit={submit} {@attach focusFirstEmpty}>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <label class="field">
      {m.account_your_name()}
      <input class="input" autocomplete="name" maxlength={NAME_CHARS_MAX} bind:value={displayName} oninput={suggest} />
      <span class="hint">{m.account_your_name_hint()}</span>
    </label>
    <UserNameField bind:value={name} hint={m.account_user_name_hint()} findFree={(wanted) => findFreeName(token, wanted)} />
    <PasswordField label={m.account_password()} isNew bind:value={password} />
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.account_join()}</button>
    <ProviderLink next="/" invitation={token} />
  </form>
</Entrance>
