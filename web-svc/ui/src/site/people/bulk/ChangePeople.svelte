<script lang="ts">
  import { untrack } from 'svelte';
  import { linksWarning, type Role, type User } from '../../../api/accounts/accounts';
  import { changeUsers } from '../../../api/accounts/people';
  import Notice from '../../../components/feedback/Notice.svelte';
  import ListCheckbox from '../../../components/fields/ListCheckbox.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';
  import GroupsField from '../GroupsField.svelte';
  import RoleField from '../RoleField.svelte';

  interface Props {
    people: User[];
    part: 'role' | 'groups';
    onChange(people: User[]): void;
    onDone(): void;
  }
  const { people, part, onChange, onDone }: Props = $props();

  // The list may be refreshed while the form is open.
  const before = untrack(() => people);
  const present = [...new Set(before.flatMap((person) => person.groups))].sort();
  const attempt = new Attempt();
  let role: Role = $state(before[0]?.role ?? 'viewer');
  let joined: string[] = $state([]);
  let left: string[] = $state([]);

  const endsLinks = $derived(part === 'role' && before.some((person) => linksWarning(person, role)));

  async function save(): Promise<void> {
    const ids = before.map(({ id }) => id);
    const patch = { ids, role: part === 'role' ? role : undefined, add_groups: [...joined], remove_groups: [...left] };
    const show = onChange;
    const changed = await changeUsers(patch);
    show(changed);
    const undo = async (): Promise<void> => {
      // People who need the same change share a request.
      const undoing: Record<string, string[]> = {};
      for (const person of before) {
        const add_groups = patch.remove_groups.filter((group) => person.groups.includes(group));
        // The server may have corrected the spelling of a group.
        const saved = patch.add_groups.length > 0 ? changed.find(({ id }) => id === person.id) : undefined;
        const remove_groups = (saved?.groups ?? []).filter((group) => !person.groups.includes(group));
        const key = JSON.stringify({ role: patch.role && person.role, add_groups, remove_groups });
        (undoing[key] ??= []).push(person.id);
      }
      for (const [key, ids] of Object.entries(undoing)) show(await changeUsers({ ...(JSON.parse(key) as typeof patch), ids }));
    };
    toaster.show(m.people_changed({ people: m.people_count({ count: ids.length }) }), endsLinks ? null : undo);
    onDone();
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(save);
  }
</script>

<form class="form" onsubmit={submit}>
  {#if part === 'role'}
    <RoleField bind:value={role} />
    {#if endsLinks}<p class="notice warning">{m.people_links_of_many_end()}</p>{/if}
  {:else}
    {#if present.length > 0}
      <fieldset class="field">
        <legend>{m.people_leave_groups()}</legend>
        {#each present as group (group)}
          <label class="check-row"><ListCheckbox value={group} among={present} bind:chosen={left} />{group}</label>
        {/each}
      </fieldset>
    {/if}
    <GroupsField label={m.people_join_groups()} bind:groups={joined} />
  {/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="form-buttons">
    <button class="button" type="button" onclick={onDone}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_save()}</button>
  </div>
</form>

<style>
  .field > .check-row {
    font-weight: 400;
    overflow-wrap: anywhere;
  }
</style>
