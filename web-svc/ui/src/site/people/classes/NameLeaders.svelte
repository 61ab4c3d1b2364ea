<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { foldedName, type User } from '../../../api/accounts/accounts';
  import { getStaff, LEADERS_MAX, setLeaders } from '../../../api/accounts/people';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { session } from '../../../api/session.svelte';
  import { tell } from '../../../utilities/tell';
  import { m } from '../../../paraglide/messages';

  interface Props {
    group: string;
    /** The user names of the present leaders. */
    leaders: string[];
    onSave(): void;
    onCancel(): void;
  }
  const { group, leaders, onSave, onCancel }: Props = $props();

  /** Longer lists get a search field. */
  const SHOWN_MAX = 8;
  const attempt = new Attempt();
  let chosen = $state.raw(untrack(() => leaders));
  let text = $state('');
  let candidates = $state.raw<User[]>([]);

  const shown = $derived.by(() => {
    const found = candidates.filter(({ name, display_name }) => foldedName(`${display_name} ${name}`).includes(foldedName(text)));
    const first = found.slice(0, SHOWN_MAX);
    return candidates.filter((person) => chosen.includes(person.name) || first.includes(person));
  });

  onMount(() => attempt.load(async () => void (candidates = await getStaff())));

  function toggle(name: string): void {
    chosen = chosen.includes(name) ? chosen.filter((other) => other !== name) : [...chosen, name];
  }

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!(await attempt.run(() => setLeaders(group, chosen)))) return;
    // Administrators can name themselves.
    void session.load();
    tell(m.people_saved());
    onSave();
  }
</script>

<form class="form" onsubmit={submit}>
  <strong>{m.people_leaders_of({ group })}</strong>
  <p class="muted">{m.people_leaders_rights()}</p>
  {#if candidates.length > SHOWN_MAX}
    <input class="input" type="search" aria-label={m.people_find_leader()} placeholder={m.people_find_leader()} bind:value={text} />
  {/if}
  <div>
    {#each shown as { id, name, display_name } (id)}
      {const checked = $derived(chosen.includes(name))}
      <label>
        <input class="check" type="checkbox" {checked} disabled={!checked && chosen.length >= LEADERS_MAX} onchange={() => toggle(name)} />
        <span>{display_name} <span class="muted">{name}</span></span>
      </label>
    {/each}
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="form-buttons">
    <button class="button" type="button" onclick={onCancel} {@attach (button) => button.focus()}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_save()}</button>
  </div>
</form>

<style>
  form {
    flex: 1;
    min-width: 0;
    padding-block: var(--space-2);
    overflow-wrap: anywhere;
  }

  label {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-height: 2.75rem;
  }
</style>
