<script lang="ts" module>
  /** `disable` and `lower` ask for confirmation, because **Undo** cannot restore the guest links that they end. */
  export type PersonAction = 'edit' | 'link' | 'password' | 'factor' | 'remove' | 'disable' | 'lower';
</script>

<script lang="ts">
  import {
    changeUser,
    linksWarning,
    generatePassword,
    roleName,
    type Role,
    type User,
    type UserPatch,
  } from '../../api/accounts/accounts';
  import { removeFactor } from '../../api/accounts/second-factor';
  import CopyField from '../../components/fields/CopyField.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import JoinedPlatforms from '../lti/join/JoinedPlatforms.svelte';
  import { m } from '../../paraglide/messages';
  import PasswordLink from './bulk/PasswordLink.svelte';
  import EditPerson from './EditPerson.svelte';
  import EndAccount from './EndAccount.svelte';

  interface Props {
    person: User;
    action: PersonAction;
    /** The new role for `lower`. */
    role?: Role;
    onChange(person: User): void;
    /** Runs after the person was removed or disabled. Others may have got their videos. */
    onEnd(): void;
    onClose(): void;
  }
  const { person, action, role = 'viewer', onChange, onEnd, onClose }: Props = $props();

  const attempt = new Attempt();
  const name = $derived(person.display_name);
  let open = $state(true);
  let password: string | null = $state(null);
  const passwordTitle = $derived(password ? m.people_new_password_of({ name }) : m.people_new_password_for({ name }));
  const title = $derived(
    {
      edit: name,
      link: m.people_password_link(),
      password: passwordTitle,
      factor: m.people_factor_reset_title({ name }),
      remove: m.people_remove_title({ name }),
      disable: m.people_disable_title({ name }),
      lower: m.people_lower_title({ name, role: roleName(role) }),
    }[action],
  );

  $effect(() => {
    if (!open) onClose();
  });

  function resetPassword(): void {
    const next = generatePassword();
    void attempt.run(async () => {
      await changeUser(person.id, { password: next });
      password = next;
    });
  }

  async function resetFactor(): Promise<void> {
    if (!(await attempt.run(() => removeFactor(person.id)))) return;
    onChange({ ...person, second_factor: undefined });
    toaster.show(m.people_factor_was_reset({ name }));
    open = false;
  }

  async function save(patch: UserPatch, text: string): Promise<void> {
    if (!(await attempt.run(async () => onChange(await changeUser(person.id, patch))))) return;
    toaster.show(text);
    open = false;
  }

  function lower(): void {
    void save({ role }, m.people_role_saved({ name, role: roleName(role) }));
  }
</script>

{#snippet question(text: string, keep: string)}
  <p>{text}</p>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="buttons">
    <button class="button" type="button" data-focus onclick={() => (open = false)}>{keep}</button>
    {#if action === 'lower'}
      <button class="button primary" type="button" disabled={attempt.busy} onclick={lower}>{m.people_change_role()}</button>
    {:else if action === 'factor'}
      <button class="button danger" type="button" disabled={attempt.busy} onclick={() => void resetFactor()}>
        {m.people_factor_reset_now()}
      </button>
    {:else}
      <button class="button primary" type="button" disabled={attempt.busy} onclick={resetPassword}>{m.people_create_password()}</button>
    {/if}
  </div>
{/snippet}

<Dialog {title} bind:open>
  {#if action === 'edit'}
    <EditPerson {person} {onChange} onDone={() => (open = false)} />
    <JoinedPlatforms user={person} />
  {:else if action === 'link'}
    <PasswordLink {person} />
  {:else if action === 'remove' || action === 'disable'}
    <EndAccount {person} removes={action === 'remove'} {onEnd} onDone={() => (open = false)} />
  {:else if action === 'lower'}
    {@render question(linksWarning(person, role) ?? '', m.shell_cancel())}
  {:else if action === 'factor'}
    {@render question(m.people_factor_reset_why({ name }), m.shell_cancel())}
  {:else if password}
    <p>{m.people_password_hint({ name })}</p>
    <CopyField label={m.people_new_password()} value={password} />
    <div class="buttons"><button class="button primary" type="button" onclick={() => (open = false)}>{m.shell_done()}</button></div>
  {:else}
    {@render question(m.people_new_password_effect({ name }), m.people_keep_password())}
  {/if}
</Dialog>

<style>
  .buttons {
    display: flex;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: var(--space-2);
  }
</style>
