<script lang="ts">
  import { CircleAlert, Download } from 'lucide';
  import { roleName } from '../../../api/accounts/accounts';
  import { importUsers, PEOPLE_FILE_BYTES_MAX, type PeopleImport } from '../../../api/accounts/people';
  import CopyButton from '../../../components/fields/CopyButton.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatDate, formatList } from '../../../utilities/format';
  import { saveText } from '../../../utilities/save-text';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import { explainNote, explainRow } from './row-problems';
  import UnusedShares from './UnusedShares.svelte';

  interface Props {
    onImport(): void;
    onDone(): void;
  }
  const { onImport, onDone }: Props = $props();

  const SHOWN_STEP = 200;
  /** More notes would push the button out of sight. */
  const OPEN_NOTES_MAX = 10;

  const attempt = new Attempt();
  /** The import gets the same bytes as the preview, even if the file changes in between. */
  let content = new ArrayBuffer(0);
  let fileName = $state('');
  let result = $state.raw<PeopleImport | null>(null);
  let isImported = $state(false);
  let sendsLinks = $state(false);
  let shownMax = $state(SHOWN_STEP);

  const people = $derived(result?.people ?? []);
  // `UnusedShares` shows the others, with a button.
  const notes = $derived((result?.notes ?? []).filter(({ reason }) => reason !== 'shared-group'));
  const newCount = $derived(people.filter((person) => person.is_new).length);
  const ends = $derived(people.flatMap(({ link }) => link?.expires_at ?? []).sort());

  function preview({ currentTarget: input }: Event & { currentTarget: HTMLInputElement }): void {
    const file = input.files?.[0];
    if (!file) return;
    // People correct the file and choose it again.
    input.value = '';
    [fileName, result] = [file.name, null];
    if (file.size > PEOPLE_FILE_BYTES_MAX) {
      attempt.error = { what: m.errors_too_large(), why: null, todo: m.people_import_too_large(), reference: null };
      return;
    }
    void attempt.run(async () => {
      content = await file.arrayBuffer();
      result = await importUsers(content, true);
    });
  }

  async function importAll(): Promise<void> {
    await attempt.run(async () => {
      result = await importUsers(content, false, sendsLinks);
      isImported = true;
    });
    onImport();
  }

  function download(text: string): void {
    saveText(`${m.people_links_file()}.csv`, text, 'text/csv');
  }
</script>

{#if isImported}
  <p role="status">
    <strong>{m.people_imported({ count: newCount })}</strong>
    {#if ends[0]}{m.people_imported_links({ date: formatDate(ends[0]) })}{/if}
  </p>
{:else}
  <p>{m.people_import_hint()}</p>
  <div class="file">
    <label class="button">
      {m.people_choose_file()}
      <input class="visually-hidden" type="file" accept=".csv,.tsv,.txt,text/csv" disabled={attempt.busy} onchange={preview} />
    </label>
    <span class="muted">{fileName}</span>
  </div>
{/if}
{#if attempt.error}<Notice error={attempt.error} />{/if}

{#if result && result.problems.length > 0}
  <div class="notice danger" role="alert">
    <Icon icon={CircleAlert} />
    <div>
      <strong>{m.people_import_problems()}</strong>
      {#each result.problems as problem (problem.row)}<p>{explainRow(problem)}</p>{/each}
    </div>
  </div>
{:else if result}
  {#if !isImported}
    <p role="status">
      <strong>{m.people_import_new({ count: newCount })}</strong>
      {#if people.length > newCount}{m.people_import_existing({ count: people.length - newCount })}{/if}
      {#if result.new_groups.length > 0}{m.people_import_groups({ names: formatList(result.new_groups) })}{/if}
      {#if result.ignored_columns.length > 0}{m.people_import_ignored({ names: formatList(result.ignored_columns) })}{/if}
    </p>
    <UnusedShares names={people.flatMap((person) => person.added_groups)} />
    {#if notes.length > 0}
      <details open={notes.length <= OPEN_NOTES_MAX}>
        <summary>{m.people_import_notes({ count: notes.length })}</summary>
        {#each notes as note (note)}<p class="muted">{explainNote(note)}</p>{/each}
      </details>
    {/if}
    {#if session.sendsMail}
      <label class="check-row"><input class="check" type="checkbox" bind:checked={sendsLinks} />{m.mail_send_links()}</label>
    {/if}
  {/if}
  <div class="form-buttons">
    {#if isImported}
      {const { links_csv } = $derived(result)}
      <button class="button" type="button" onclick={onDone}>{m.shell_done()}</button>
      {#if links_csv}
        <button class="button primary" type="button" onclick={() => download(links_csv)} {@attach (button) => button.focus()}>
          <Icon icon={Download} />{m.people_save_links()}
        </button>
      {/if}
    {:else}
      <button class="button primary" type="button" disabled={attempt.busy || people.length === 0} onclick={importAll}>
        {m.people_import_all({ people: m.people_count({ count: people.length }) })}
      </button>
    {/if}
  </div>
  <ul aria-label={m.shell_people()}>
    {#each people.slice(0, shownMax) as person (person.row)}
      <li>
        <p>
          <strong>{person.display_name}</strong>
          <span class="muted">
            {[
              person.name,
              roleName(person.role),
              ...person.groups,
              ...(person.email && person.email !== person.name ? [person.email] : []),
            ].join(' · ')}
          </span>
        </p>
        {#if person.link}
          <CopyButton value={person.link.url} action={m.people_copy_invitation()} />
        {:else if !person.is_new}
          <span class="badge">{m.people_has_account()}</span>
        {/if}
      </li>
    {/each}
  </ul>
  {#if people.length > shownMax}
    <button class="button" type="button" onclick={() => (shownMax += SHOWN_STEP)}>{m.shell_load_more()}</button>
  {/if}
{/if}

<style>
  .file,
  li {
    display: flex;
    align-items: center;
    gap: var(--space-3);
  }

  label {
    position: relative;
  }

  label:has(:focus-visible) {
    outline: 2px solid var(--accent);
    outline-offset: 2px;
  }

  li {
    padding-block: var(--space-2);
    border-top: 1px solid var(--line);
  }

  p,
  .muted {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  summary {
    cursor: pointer;
  }

  details p,
  .notice p {
    margin-top: var(--space-2);
  }

  li strong {
    display: block;
    font-weight: 600;
  }

  li .muted {
    font-size: var(--text-s);
  }
</style>
