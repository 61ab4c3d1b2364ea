<!-- The link, the title and the audience of the video that a recording becomes. -->
<script lang="ts">
  import type { Collection } from '../../api/library/collections';
  import { TITLE_CHARS_MAX } from '../../api/video';
  import CollectionField from '../../library/actions/CollectionField.svelte';
  import CopyField from '../../components/fields/CopyField.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import Audience from '../../video/audience/Audience.svelte';
  import { destinations } from '../upload-page/collect/destinations.svelte';
  import { recorder } from './recorder.svelte';

  interface Props {
    home: Collection | undefined;
    /** False if the person has come from a collection. */
    offersCollection: boolean;
  }
  const { home, offersCollection }: Props = $props();

  const { draft, recording, isForLive } = $derived(recorder);
  const id = $derived(recording?.stage === 'refused' ? recording.partId : recording?.upload.id);

  let collectionField: CollectionField | undefined = $state();

  // While somebody types the title of a new collection, the former one is still chosen.
  $effect(() => {
    recorder.completeDetails = () => collectionField?.complete();
    return () => (recorder.completeDetails = undefined);
  });

  function choose(chosen: Collection | null): void {
    // The request that begins the broadcast has already named its audience.
    if (recorder.isStarting) return;
    if (chosen) destinations.set(chosen.id, chosen);
    recorder.chooseCollection(chosen?.id);
  }
</script>

{#if draft.error}<Notice error={draft.error} />{/if}
{#if id && !launch.token}
  <div>
    <CopyField label={m.upload_link()} value={location.origin + watchPath(id)} />
    <p class="hint">{recording?.isBroadcast ? m.live_link_hint() : m.record_link_hint()}</p>
  </div>
{/if}
<label class="field">
  {m.upload_name()}
  <input
    class="input"
    maxlength={TITLE_CHARS_MAX}
    placeholder={m.record_title_hint()}
    value={draft.details.title}
    oninput={(event) => draft.change({ title: event.currentTarget.value })}
  />
</label>
{#if !recording?.isBroadcast && !isForLive}<p class="hint">{m.record_draft_hint()} {home ? m.collections_draft_hint() : ''}</p>{/if}
{#if isForLive && offersCollection && !recording && !launch.token}
  <CollectionField bind:this={collectionField} bind:value={() => home ?? null, choose} />
{/if}
<!-- The collection alone decides who watches live. -->
{#if !launch.token && !(isForLive && recorder.collection)}
  {#if !recording && !isForLive}<p class="hint">{m.live_go_hint()}</p>{/if}
  {#if home}<p class="hint">{m.collect_decides({ title: home.title })}</p>{/if}
  <Audience folds {home} value={draft.details} onChange={({ visibility, shared_with }) => draft.change({ visibility, shared_with })} />
{/if}

<style>
  .hint {
    margin-top: 0.375rem;
    color: var(--text-muted);
    font-size: var(--text-s);
  }
</style>
