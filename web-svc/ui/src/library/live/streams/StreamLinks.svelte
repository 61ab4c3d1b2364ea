<!-- The guest links of a stream. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { aboutLink, isOpenToAll, type NewShareLink } from '../../../api/library/share-urls';
  import { addStreamLink, endStreamLink, listStreamLinks, type Stream, type StreamLink } from '../../../api/library/streams';
  import Question from '../broadcast/Question.svelte';
  import CopyButton from '../../../components/fields/CopyButton.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import TryAgain from '../../../components/feedback/TryAgain.svelte';
  import { m } from '../../../paraglide/messages';
  import AddGuestLink from '../../sharing/AddGuestLink.svelte';

  interface Props {
    stream: Stream;
  }
  const { stream }: Props = $props();

  const attempt = new Attempt();
  let links: StreamLink[] = $state.raw([]);
  let all_broadcasts = $state(false);
  let doomed: StreamLink | null = $state.raw(null);
  let isAsking = $state(false);

  onMount(load);

  function load(): void {
    void attempt.run(async () => void (links = await listStreamLinks(stream.id)));
  }

  async function add(link: NewShareLink): Promise<StreamLink> {
    const added = await addStreamLink(stream.id, { ...link, all_broadcasts });
    links = [added, ...links];
    return added;
  }

  function ask(link: StreamLink): void {
    doomed = link;
    isAsking = true;
  }

  async function end(): Promise<void> {
    const id = doomed?.id;
    if (id && (await attempt.run(() => endStreamLink(stream.id, id)))) links = links.filter((link) => link.id !== id);
  }

  function coverOf({ all_broadcasts, video }: StreamLink): string {
    if (all_broadcasts) return m.live_covers_all();
    if (!video) return m.live_covers_next();
    return video === stream.video && stream.is_live ? m.live_covers_this() : m.live_covers_past();
  }
</script>

<section class="panel" aria-label={m.sharing_links()}>
  <h2>{m.sharing_links()}</h2>
  <p class="muted">{isOpenToAll(stream.visibility) ? m.live_links_open() : m.sharing_links_hint()}</p>
  {#if attempt.error}
    <Notice error={attempt.error}>
      <TryAgain onLoad={load} />
    </Notice>
  {/if}
  {#if links.length > 0}
    <ul>
      {#each links as link (link.id)}
        {const name = $derived(link.name || m.sharing_link())}
        <li>
          <div>
            <strong>{name}</strong>
            <p class="muted">{coverOf(link)} · {aboutLink(link)}</p>
          </div>
          <span class="buttons">
            <CopyButton value={link.url} label={m.sharing_copy_named({ name })} />
            <button class="button" type="button" aria-label={m.sharing_end({ name })} onclick={() => ask(link)}>
              {m.sharing_end_short()}
            </button>
          </span>
        </li>
      {/each}
    </ul>
  {/if}
  <AddGuestLink links={{ add }} allowsDownload isOpen={isOpenToAll(stream.visibility)}>
    <label class="field">
      {m.live_covers()}
      <select class="input" bind:value={all_broadcasts}>
        <option value={false}>{stream.is_live ? m.live_covers_this() : m.live_covers_next()}</option>
        <option value={true}>{m.live_covers_all()}</option>
      </select>
    </label>
  </AddGuestLink>
</section>

<Question
  bind:open={isAsking}
  title={m.live_end_link_question({ name: doomed?.name || m.sharing_link() })}
  hint={m.live_end_link_hint()}
  action={m.live_end_link()}
  onConfirm={() => void end()}
/>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
    padding-block: var(--space-2);
  }

  li > div {
    flex: 1 1 11rem;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .buttons {
    display: flex;
    gap: var(--space-2);
  }

  li p {
    font-size: var(--text-s);
  }
</style>
