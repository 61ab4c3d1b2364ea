<script lang="ts">
  import { onMount } from 'svelte';
  import { ROLES, type Role } from '../../../api/accounts/accounts';
  import { getRoleCounts, type RoleCount } from '../../../api/accounts/people';
  import { explainOlderService } from '../../../api/accounts/second-factor';
  import { changeSite } from '../../../api/site/site';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { session } from '../../../api/session.svelte';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';
  import { site } from '../../../components/branding/site.svelte';

  interface Props {
    onDone(): void;
  }
  const { onDone }: Props = $props();

  const attempt = new Attempt();
  let counts: RoleCount[] = $state.raw([]);
  /** Null until the administrator changes something. */
  let edited: Role[] | null = $state.raw(null);
  const roles: Role[] = $derived(edited ?? site.current.second_factor_roles ?? []);
  const affectsSelf = $derived(roles.includes('admin') && session.user?.has_password && !session.user.second_factor);

  onMount(async () => {
    // Another administrator may have changed the roles.
    void site.load();
    // The form also works without the numbers.
    counts = await getRoleCounts().catch(() => []);
  });

  function toggle(role: Role): void {
    edited = roles.includes(role) ? roles.filter((other) => other !== role) : [...roles, role];
  }

  /** Counts the people who have a password or have yet to choose one. Others sign in elsewhere. */
  function progress(role: Role): string {
    const found = counts.find((count) => count.role === role);
    if (!found) return '';
    const total = found.with_password + (found.with_password_link ?? 0);
    return m.people_factor_count({ count: found.with_second_factor, total });
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!(await attempt.run(async () => site.show(await changeSite({ second_factor_roles: roles })), explainOlderService))) return;
    toaster.show(m.site_saved());
    onDone();
    await session.load();
  }
</script>

<form class="form" onsubmit={save}>
  <fieldset class="field">
    <legend>{m.people_factor_roles()}</legend>
    {#each ROLES as { value, name } (value)}
      <label class="check-row">
        <input class="check" type="checkbox" checked={roles.includes(value)} onchange={() => toggle(value)} />
        {name()}<span class="hint">{progress(value)}</span>
      </label>
    {/each}
  </fieldset>
  <p class="muted">{m.people_factor_roles_hint()}</p>
  {#if affectsSelf}<p class="notice warning">{m.people_factor_own_role()}</p>{/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="form-buttons">
    <button class="button" type="button" onclick={onDone}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_save()}</button>
  </div>
</form>

<style>
  .hint {
    margin-left: auto;
    font-weight: 400;
  }
</style>
