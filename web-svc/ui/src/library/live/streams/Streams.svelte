<!-- The list of the person's streams. -->
<script lang="ts">
  import { Plus, Radio, Video } from 'lucide';
  import { untrack } from 'svelte';
  import { AUDIENCES } from '../../../api/library/audiences';
  import { createStream, listStreams, type NewStream, type Stream } from '../../../api/library/streams';
  import Dialog from '../../../components/Dialog.svelte';
  import EmptyState from '../../../components/feedback/EmptyState.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { livePath, streamPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import TryAgain from '../../../components/feedback/TryAgain.svelte';
  import { m } from '../../../paraglide/messages';
  import Gate from '../../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import { keepKey } from './new-key';
  import StreamForm from './StreamForm.svelte';

  const loading = new Attempt();
  /** The session loads again whenever the tab is shown. */
  const mayUpload = $derived(session.mayUpload);
  let streams: Stream[] | null = $state.raw(null);
  let isCreating = $state(false);

  $effect(() => {
    if (mayUpload) untrack(load);
  });

  function load(): void {
    void loading.run(async () => void (streams = await listStreams()));
  }

  async function create(details: NewStream): Promise<void> {
    const stream = await createStream(details);
    keepKey(stream);
    navigation.go(streamPath(stream.id));
  }
</script>

<svelte:head><title>{pageTitle(m.live_streams())}</title></svelte:head>

<Gate allowed={mayUpload}>
  <div class="head">
    <h1>{m.live_streams()}</h1>
    <a class="button" href="/record?live=1"><Icon icon={Video} />{m.live_go_in_browser()}</a>
    <button class="button primary" type="button" onclick={() => (isCreating = true)}><Icon icon={Plus} />{m.live_new_stream()}</button>
  </div>
  {#if loading.error}
    <Notice error={loading.error}>
      <TryAgain onLoad={load} />
    </Notice>
  {:else if streams?.length === 0}
    <EmptyState title={m.live_no_streams()} icon={Radio} level={2}><p>{m.live_streams_hint()}</p></EmptyState>
  {:else if streams}
    <p class="muted prose">{m.live_streams_hint()}</p>
    <ul>
      {#each streams as stream (stream.id)}
        {const audience = $derived(AUDIENCES[stream.visibility])}
        <li>
          <div>
            <a class="title" href={streamPath(stream.id)}>{stream.title}</a>
            <p class="muted">
              <Icon icon={audience.icon} small />{audience.name()}
              {#if stream.collection}{m.live_in_collection()}{/if}
            </p>
          </div>
          {#if stream.is_live}<span class="badge live">{m.live_badge()}</span>{/if}
          <a class="button" href={livePath(stream.id)} aria-label={m.live_open_named({ title: stream.title })}>{m.live_open()}</a>
        </li>
      {/each}
    </ul>
  {/if}
  <Dialog title={m.live_new_stream()} bind:open={isCreating}>
    {#if isCreating}<StreamForm stream={null} action={m.live_create()} onSave={create} />{/if}
  </Dialog>
</Gate>

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
    margin-bottom: var(--space-4);
  }

  h1 {
    flex: 1 1 14rem;
  }

  ul {
    max-width: 46rem;
    margin-top: var(--space-4);
  }

  li {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding-block: var(--space-3);
    border-top: 1px solid var(--line);
  }

  li > div {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .title {
    font-size: var(--text-l);
    font-weight: 600;
  }

  li p {
    display: flex;
    align-items: center;
    gap: 0.375rem;
  }
</style>
