<!-- "Who has watched": its switch, and the people with the videos that they have played. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { changeCollection, listAll, listCollectionVideos, type Collection, type MissingPerson } from '../../../api/library/collections';
  import { api, bodyOf } from '../../../api/operations';
  import { isLentTo } from '../../../api/video';
  import LoadMore from '../../../video/lists/LoadMore.svelte';
  import { PagedList } from '../../../video/lists/paged-list.svelte';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatMoment } from '../../../utilities/format';
  import { session } from '../../../api/session.svelte';
  import Remind from './Remind.svelte';
  import { m } from '../../../paraglide/messages';
  import { describeVersion, type AssignedVideo } from '../progress/shares';
  import CsvLink from '../CsvLink.svelte';
  import { formatPeriod, formatShare } from '../figures';
  import MissingPeople from './MissingPeople.svelte';

  interface Props {
    collection: Collection;
    hasSwitch?: boolean;
  }
  const { collection, hasSwitch = true }: Props = $props();

  const PAGE_SIZE = 100;
  /** As on the server. */
  const VIDEOS_MAX = 500;
  const saving = new Attempt();
  const { id } = $derived(collection);
  let isOn = $derived(collection.takes_attendance);
  let isAsking = $state(false);
  let opened: Record<string, boolean> = $state({});
  let notBegun: MissingPerson[] = $state.raw([]);
  /** The videos that people have to finish. An older web service does not name them. */
  let videos = $state.raw<AssignedVideo[] | null>(null);
  let shortcutCount = $state(0);
  const namesEverybody = $derived(collection.visibility === 'private' || (collection.visibility === 'internal' && session.isAdmin));

  async function loadPage(cursor: string | undefined, signal: AbortSignal) {
    const query = { cursor, limit: PAGE_SIZE, everybody: true };
    const page = await bodyOf(api.GET('/api/v1/collections/{id}/attendance', { params: { path: { id }, query }, signal }));
    notBegun = page.not_begun ?? notBegun;
    videos = page.assigned ?? videos;
    if (!cursor && (collection.lent_count || collection.video_count !== videos?.length)) {
      const entries = await listAll((next) => listCollectionVideos(id, { cursor: next, limit: PAGE_SIZE }, signal));
      shortcutCount = entries.filter((video) => video.collection !== id && !isLentTo(video, id)).length;
    }
    return page;
  }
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

  function describeFinish(finished_at: string): string {
    const time = formatMoment(finished_at);
    const isLate = Date.parse(finished_at) > Date.parse(collection.due_at ?? '');
    return isLate ? m.statistics_finished_late({ time }) : m.statistics_finished_at({ time });
  }
</script>

<section>
  <div class="section-head">
    <h2>{m.statistics_attendance()}</h2>
    {#if people && people.items.length + notBegun.length > 0}<CsvLink
        everybody
        path="/api/v1/collections/{encodeURIComponent(id)}/attendance.csv"
        name={m.statistics_attendance()}
      />{/if}
  </div>
  {#if hasSwitch}
    <label class="check-row">
      <input class="switch" type="checkbox" role="switch" checked={isOn} onclick={onSwitch} />{m.statistics_record()}
    </label>
    <p class="muted">{m.statistics_record_hint()}</p>
  {/if}
  {#if saving.error}<Notice error={saving.error} />{/if}
  {#if isOn && collection.due_at}<p class="due">{m.collections_due({ time: formatMoment(collection.due_at) })}</p>{/if}
  {#if isOn && !namesEverybody}<p class="muted">{m.statistics_named_only()}</p>{/if}
  {#if isOn && shortcutCount > 0}<p class="muted">{m.statistics_shortcuts({ count: shortcutCount })}</p>{/if}
  {#if isOn && videos && videos.length > VIDEOS_MAX}<p class="notice warning">{m.statistics_too_many({ count: VIDEOS_MAX })}</p>{/if}
  {#if isOn && videos?.length !== 0 && !collection.archived}<Remind {id} />{/if}
  {#if isOn && notBegun.length > 0}
    {const label = $derived(m.statistics_not_begun({ count: notBegun.length }))}
    <h3>{label}</h3>
    <MissingPeople people={notBegun} {label} />
    <h3>{m.statistics_begun()}</h3>
  {/if}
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
                    {#each videos ?? [] as video (video.id)}
                      {const watched = $derived(person.videos.find((one) => one.id === video.id))}
                      {const version = $derived(describeVersion(video, watched))}
                      <dt class="muted">{video.title || m.shell_untitled()}{version && ` · ${version}`}</dt>
                      <dd class="number">{formatShare((watched?.percent ?? 0) / 100)}</dd>
                    {/each}
                  </dl>
                {/if}
              </details>
              {#if person.finished_at}<span class="muted finish">{describeFinish(person.finished_at)}</span>{/if}
            </td>
            <td class="figure">{videos ? m.shell_done_of({ done: person.finished, total: videos.length }) : person.finished}</td>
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

  h3 {
    margin: var(--space-5) 0 var(--space-2);
  }

  .due {
    font-weight: 600;
  }

  .finish {
    font-size: var(--text-s);
  }

  td {
    padding-block: var(--space-2);
    vertical-align: top;
  }

  .figure {
    overflow-wrap: normal;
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
