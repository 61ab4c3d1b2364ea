<!-- The choices for groups, leavers and courses. They begin as the server's proposal. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { GROUP_CHARS_MAX, type User } from '../../../api/accounts/accounts';
  import type { Group } from '../../../api/accounts/people';
  import type { YearEnd, YearPlan } from '../../../api/accounts/year-end';
  import { m } from '../../../paraglide/messages';
  import ListCheckbox from '../../../components/fields/ListCheckbox.svelte';

  interface Props {
    overview: YearEnd;
    groups: Group[];
    heirs: User[];
    busy: boolean;
    onPreview(plan: YearPlan): void;
  }
  const { overview, groups, heirs, busy, onPreview }: Props = $props();

  type Fate = 'stays' | 'moves' | 'leaves' | 'loses-shares';

  const { proposal, courses } = untrack(() => overview);
  const rows = $state(untrack(() => groups.map(rowOf).sort((a, b) => a.name.localeCompare(b.name, undefined, { numeric: true }))));
  let archive = $state(proposal.archive ?? []);
  let leavers = $state(proposal.leavers ?? 'disable');
  let heir = $state(proposal.heir ?? '');
  let includesCreators = $state(false);
  let erasesNames = $state(false);
  let erasesReplies = $state(false);
  let trashes = $state(false);

  const courseIds = courses.map(({ id }) => id);
  const isEmpty = $derived(archive.length === 0 && rows.every(({ fate }) => fate === 'stays'));

  function rowOf(group: Group): Group & { fate: Fate; to: string } {
    const to = proposal.moves?.find(({ from }) => from === group.name)?.to;
    if (to) return { ...group, fate: 'moves', to };
    if (proposal.leaving?.includes(group.name)) return { ...group, fate: 'leaves', to: '' };
    return { ...group, fate: proposal.end_shares?.includes(group.name) ? 'loses-shares' : 'stays', to: '' };
  }

  function named(wanted: Fate): string[] {
    return rows.filter(({ fate }) => fate === wanted).map(({ name }) => name);
  }

  function submit(event: Event): void {
    event.preventDefault();
    onPreview({
      number: proposal.number,
      moves: rows.filter(({ fate }) => fate === 'moves').map(({ name, to }) => ({ from: name, to })),
      leaving: named('leaves'),
      end_shares: named('loses-shares'),
      archive: [...archive],
      leavers,
      includes_creators: includesCreators,
      heir,
      removal: { erase_name: erasesNames, erase_replies: erasesReplies || undefined, trash_videos: trashes },
    });
  }
</script>

<form onsubmit={submit}>
  <section>
    <h2>{m.people_groups()}</h2>
    {#if rows.length === 0}<p class="muted">{m.year_no_groups()}</p>{/if}
    {#if rows.some((row) => row.from_provider)}<p class="muted">{m.year_provider_hint()}</p>{/if}
    <ul>
      {#each rows as row (row.name)}
        <li>
          <p>
            <strong>{row.name}</strong>
            <span class="muted">{m.people_count({ count: row.members })}{row.from_provider ? ` · ${m.people_from_provider()}` : ''}</span>
          </p>
          <select class={['input', { wide: row.fate !== 'moves' }]} aria-label={m.year_fate_of({ group: row.name })} bind:value={row.fate}>
            <option value="stays">{m.year_stays()}</option>
            {#if !row.from_provider}
              <option value="moves">{m.year_moves()}</option>
              <option value="leaves">{m.year_leaves()}</option>
            {/if}
            <option value="loses-shares">{m.year_loses_shares()}</option>
          </select>
          {#if row.fate === 'moves'}
            <input
              class="input"
              required
              maxlength={GROUP_CHARS_MAX}
              aria-label={m.year_name_of({ group: row.name })}
              bind:value={row.to}
            />
          {/if}
        </li>
      {/each}
    </ul>
  </section>

  {#if named('leaves').length > 0}
    <section>
      <h2>{m.year_leavers()}</h2>
      <label class="field">
        {m.year_accounts()}
        <select class="input" bind:value={leavers}>
          <option value="disable">{m.people_disable()}</option>
          <option value="remove">{m.people_remove()}</option>
          <option value="keep">{m.year_keep()}</option>
        </select>
      </label>
      {#if leavers !== 'keep'}
        <label class="field">
          {m.year_heir()}
          <select class="input" required bind:value={heir}>
            {#each heirs as { name, display_name } (name)}<option value={name}>{display_name} ({name})</option>{/each}
          </select>
        </label>
        <div>
          <label class="check-row"><input class="check" type="checkbox" bind:checked={includesCreators} />{m.year_creators()}</label>
          {#if leavers === 'remove'}
            <label class="check-row"><input class="check" type="checkbox" bind:checked={erasesNames} />{m.year_erase_names()}</label>
            <label class="check-row"><input class="check" type="checkbox" bind:checked={erasesReplies} />{m.people_erase_replies()}</label>
            <label class="check-row"><input class="check" type="checkbox" bind:checked={trashes} />{m.year_trash()}</label>
          {/if}
        </div>
      {/if}
    </section>
  {/if}

  {#if courses.length > 0}
    <section>
      <h2>{m.year_courses()}</h2>
      <p class="muted">{m.year_courses_hint()}</p>
      <div class="chips">
        <button class="chip" type="button" onclick={() => (archive = courseIds)}>{m.year_all()}</button>
        <button class="chip" type="button" onclick={() => (archive = [])}>{m.year_none()}</button>
      </div>
      <div>
        {#each courses as course (course.id)}
          <label class="check-row">
            <ListCheckbox value={course.id} among={courseIds} bind:chosen={archive} />
            <span>{course.title} <span class="muted">{course.groups.join(', ')}</span></span>
          </label>
        {/each}
      </div>
    </section>
  {/if}

  <div class="form-buttons">
    <button class="button primary" type="submit" disabled={busy || isEmpty}>{m.year_preview()}</button>
  </div>
</form>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    margin-block: var(--space-5);
  }

  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1.1fr) minmax(0, 1fr);
    align-items: center;
    gap: var(--space-2);
    padding-block: var(--space-1);
    border-top: 1px solid var(--line);
  }

  .wide {
    grid-column: span 2;
  }

  strong {
    display: block;
    font-weight: 600;
  }

  span.muted {
    font-size: var(--text-s);
  }

  @container sheet (max-width: 30rem) {
    li {
      grid-template-columns: repeat(2, minmax(0, 1fr));
      padding-block: var(--space-2);
    }

    li > p {
      grid-column: 1 / -1;
    }

    strong {
      display: inline;
    }
  }
</style>
