<script lang="ts">
  import { changeUser, linksWarning, NAME_CHARS_MAX, type User, type UserPatch } from '../../api/accounts/accounts';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { bytesToGigabytes, formatQuota, gigabytesToBytes } from '../../utilities/format';
  import { session } from '../../api/session.svelte';
  import AddressField from '../mail/AddressField.svelte';
  import { tell } from '../../utilities/tell';
  import { m } from '../../paraglide/messages';
  import GroupsField from './GroupsField.svelte';
  import RoleField from './RoleField.svelte';

  interface Props {
    person: User;
    onChange(person: User): void;
    onDone(): void;
  }
  const { person, onChange, onDone }: Props = $props();

  const attempt = new Attempt();
  // The form starts from what was shown; a newer list must not overwrite what is typed.
  // svelte-ignore state_referenced_locally
  const before = person;
  let { display_name, role, groups } = $state({ ...before });
  let quota_gb: number | null | undefined = $state(bytesToGigabytes(before.quota_bytes));
  let email = $state(before.email ?? '');

  const warning = $derived(linksWarning(before, role));

  /** Returns only the edited fields, because another administrator may have changed the others meanwhile. */
  function changes(): UserPatch {
    const quota_bytes = gigabytesToBytes(quota_gb);
    return {
      display_name: display_name.trim() === before.display_name ? undefined : display_name.trim(),
      role: role === before.role ? undefined : role,
      groups: groups.join() === before.groups.join() ? undefined : groups,
      email: email === (before.email ?? '') ? undefined : email || null,
      quota_bytes: quota_bytes === before.quota_bytes ? undefined : quota_bytes,
    };
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const isSaved = await attempt.run(async () => {
      onChange(await changeUser(person.id, changes()));
    });
    if (!isSaved) return;
    tell(m.people_saved());
    onDone();
  }
</script>

<form class="form" onsubmit={save}>
  <label class="field">
    {m.people_full_name()}
    <input class="input" autocomplete="off" maxlength={NAME_CHARS_MAX} required bind:value={display_name} />
  </label>
  <!-- One's own address needs the password, under "Your account". -->
  {#if person.id !== session.user?.id}<AddressField label={m.mail_address_optional()} bind:value={email} />{/if}
  <GroupsField bind:groups />
  <RoleField bind:value={role} />
  {#if warning}<p class="notice warning">{warning}</p>{/if}
  <label class="field">
    {m.people_quota()}
    <input class="input" type="number" min="0" step="any" placeholder={m.people_no_quota()} bind:value={quota_gb} />
    <span class="hint">{formatQuota(person.used_bytes, null)}</span>
  </label>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="form-buttons">
    <button class="button" type="button" onclick={onDone}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_save()}</button>
  </div>
</form>
