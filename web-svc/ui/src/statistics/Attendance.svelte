<!-- "Who has watched": its switch, and the people with the videos that they have played. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { changeCollection, type Collection } from '../api/collections';
  import { api, bodyOf } from '../api/operations';
  import LoadMore from '../cards/LoadMore.svelte';
  import { PagedList } from '../cards/paged-list.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Notice from '../components/Notice.svelte';
  import { Attempt } from '../lib/attempt.svelte';
  import { m } from '../paraglide/messages';
  import CsvLink from './CsvLink.svelte';
  import { formatPeriod, formatShare, progressOf, type Statistics } from './figures';

  interface Props {
    collection: Collection;
    videos: Statistics['videos'];
  }
  const { collection, videos }: Props = $props();

  const PAGE_SIZE = 100;
  const saving = new Attempt();
  const { id } = $derived(collection);
  let isOn = $derived(collection.takes_attendance);
  let isAsking = $state(false);
  let opened: Record<string, boolean> = $state({});

  const loadPage = (cursor: string | undefined, signal: AbortSignal) =>
    bodyOf(api.GET('/api/v1/collections/{id}/attendance', { params: { path: { id }, query: { cursor, limit: PAGE_SIZE } }, signal }));
  const people = $derived(isOn ? new PagedList(loadPage, ({ name }) => name) : null);

  $effect(() => {
    const list = people;
    return untrack(() => list?.open());
  });

  /** The switch moves only after the server has agreed. */
  function onSwitch(event: Event): void {
    event.preventDefault();
    if (isOn) isAsking = true;
    else void save(true);
  }

  async function save(takes_attendance: boolean): Promise<void> {
    await saving.run(async () => void (isOn = (await changeCollection(id, { takes_attendance })).takes_attendance));
    [isAsking, opened] = [false, {}];
  }
</script>

<section>
  <div class="section-head">
    <h2>{m.statistics_attendance()}</h2>
    {#if people?.items.length}<CsvLink
        path="/api/v1/collections/{encodeURIComponent(id)}/attendance.csv"
        name={m.statistics_attendance()}
      />{/if}
  </div>
  <label class="check-row">
    <input class="switch" type="checkbox" role="switch" checked={isOn} onclick={onSwitch} />{m.statistics_record()}
  </label>
  <p class="muted">{m.statistics_record_hint()}</p>
  {#if saving.error}<Notice error={saving.error} />{/if}
  {#if people?.empty}
    <p>{m.statistics_no_attendees()}</p>
  {:else if people?.items.length}
    <table class="table">
      <thead>
        <tr>
          <th>{m.statistics_person()}</th><th class="figure">{m.statistics_finished()}</th><th class="figure">{m.statistics_last_day()}</th>
        </tr>
      </thead>
      <tbody>
        {#each people.items as person (person.name)}
          <tr>
            <td>
              <details bind:open={opened[person.name]}>
                <summary>{person.display_name} <span class="muted">{person.name}</span></summary>
                {#if opened[person.name]}
                  <dl>
                    {#each videos.filter((video) => !video.unavailable) as video (video.id)}
                      <dt class="muted">{video.title || m.shell_untitled()}</dt>
                      <dd class="number">{formatShare((person.videos.find((one) => one.id === video.id)?.percent ?? 0) / 100)}</dd>
                    {/each}
                  </dl>
                {/if}
              </details>
            </td>
            <td class="figure">{m.shell_done_of(progressOf(person.videos, videos))}</td>
            <td class="figure">{formatPeriod(person.last_date)}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
  {#if people}<LoadMore list={people} />{/if}
</section>

{#if isAsking}
  <Dialog title={m.statistics_stop_title()} bind:open={isAsking}>
    <p>{m.statistics_stop_hint()}</p>
    {#snippet footer()}
      <button class="button" type="button" data-focus onclick={() => (isAsking = false)}>{m.statistics_keep()}</button>
      <button class="button danger" type="button" disabled={saving.busy} onclick={() => void save(false)}>{m.statistics_stop()}</button>
    {/snippet}
  </Dialog>
{/if}

<style>
  p.muted {
    margin: var(--space-1) 0 var(--space-4);
  }

  td {
    vertical-align: top;
  }

  summary {
    cursor: pointer;
  }

  dl {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--space-1) var(--space-3);
    max-width: 28rem;
    margin-top: var(--space-2);
    font-size: var(--text-s);
  }

  dd {
    text-align: right;
    white-space: nowrap;
  }
</style>
