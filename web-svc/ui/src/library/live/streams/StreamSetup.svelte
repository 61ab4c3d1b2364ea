<!-- The page on which the owner sets up a stream. -->
<script lang="ts">
  import { Radio, Trash2 } from 'lucide';
  import { untrack } from 'svelte';
  import { changeStream, deleteStream, getStream, type NewStream, type Stream } from '../../../api/library/streams';
  import LiveQuestions from '../broadcast/LiveQuestions.svelte';
  import Question from '../broadcast/Question.svelte';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { repeat } from '../../../utilities/repeat';
  import { livePath } from '../../../utilities/routing/route';
  import { isOutdated } from '../../../api/problem';
  import { session } from '../../../api/session.svelte';
  import { toaster } from '../../../utilities/toast.svelte';
  import TryAgain from '../../../components/feedback/TryAgain.svelte';
  import { m } from '../../../paraglide/messages';
  import Gate from '../../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import Refusal from './Refusal.svelte';
  import Sending from './Sending.svelte';
  import StreamForm from './StreamForm.svelte';
  import StreamLinks from './StreamLinks.svelte';

  interface Props {
    id: string;
  }
  const { id }: Props = $props();

  /** People who set up an encoder want to see that it has arrived. */
  const POLL_MS = 5_000;

  const loading = new Attempt();
  const deleting = new Attempt();
  const mayUpload = $derived(session.mayUpload);
  let stream: Stream | null = $state.raw(null);
  /** The version with which the form began. */
  let edited: Stream | null = $state.raw(null);
  let loads = $state(0);
  let isAsking = $state(false);

  $effect(() => {
    if (!mayUpload) return;
    untrack(load);
    return repeat(
      () => POLL_MS,
      async (signal) => {
        if (stream && !document.hidden) stream = await getStream(id, signal);
      },
    );
  });

  function load(): void {
    void loading.run(async () => {
      stream = edited = await getStream(id);
      loads += 1;
    });
  }

  async function save({ collection = null, ...details }: NewStream): Promise<void> {
    if (!edited) return;
    try {
      // Only people who may upload into a collection may name it, even if it stays the same.
      stream = edited = await changeStream(edited, collection === edited.collection ? details : { ...details, collection });
      toaster.show(m.edit_saved());
    } catch (error) {
      if (!isOutdated(error)) throw error;
      toaster.show(m.errors_outdated());
      load();
    }
  }

  async function remove(): Promise<void> {
    const shown = stream;
    if (shown && (await deleting.run(() => deleteStream(shown)))) navigation.replace('/streams');
  }
</script>

<svelte:head><title>{pageTitle(stream?.title ?? m.live_streams())}</title></svelte:head>

<Gate allowed={mayUpload && stream?.can_manage !== false}>
  {#if loading.error}
    <Notice error={loading.error}>
      <TryAgain onLoad={load} />
    </Notice>
  {:else if stream}
    <div class="head">
      <h1>{stream.title}</h1>
      <span role="status">
        {#if stream.is_live}<span class="badge live">{m.live_badge()}</span>{/if}
      </span>
      <a class={['button', { primary: stream.is_live }]} href={livePath(id)}><Icon icon={Radio} />{m.live_open()}</a>
    </div>
    <div class="parts">
      <div>
        <Refusal {stream} onReopened={(reopened) => (stream = reopened)} />
        {#if stream.is_live && stream.video && session.hasAccount}
          {#key stream.video}<LiveQuestions id={stream.video} />{/key}
        {/if}
        <Sending {stream} />
        <StreamLinks {stream} />
      </div>
      <div>
        <section class="panel" aria-label={m.live_details()}>
          <h2>{m.live_details()}</h2>
          <CopyField label={m.live_page_link()} value={stream.url} />
          {#key loads}<StreamForm {stream} action={m.live_save()} onSave={save} />{/key}
        </section>
        {#if deleting.error}<Notice error={deleting.error} />{/if}
        <p>
          <button class="button quiet" type="button" onclick={() => (isAsking = true)}><Icon icon={Trash2} />{m.live_delete()}</button>
        </p>
      </div>
    </div>
    <Question
      bind:open={isAsking}
      title={m.live_delete_question({ title: stream.title })}
      hint={m.live_delete_hint()}
      action={m.live_delete()}
      onConfirm={() => void remove()}
    />
  {/if}
</Gate>

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-3);
    max-width: 72rem;
    margin-bottom: var(--space-4);
  }

  h1 {
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .head a {
    margin-left: auto;
  }

  .parts,
  .parts > div,
  .parts :global(.panel) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: var(--space-4);
  }

  .parts {
    max-width: 40rem;
  }

  @container sheet (min-width: 56rem) {
    .parts {
      grid-template-columns: repeat(2, minmax(0, 1fr));
      max-width: 72rem;
    }
  }
</style>
