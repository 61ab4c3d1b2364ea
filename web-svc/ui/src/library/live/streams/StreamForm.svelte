<!-- The title, the collection, the audience and the switches of a stream. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { audienceOf, type AudienceChoice } from '../../../api/library/audiences';
  import { getCollection, type Collection } from '../../../api/library/collections';
  import type { NewStream, Stream } from '../../../api/library/streams';
  import { TITLE_CHARS_MAX } from '../../../api/video';
  import ExplainedSwitch from '../../../components/fields/ExplainedSwitch.svelte';
  import TimeField from '../../../components/fields/TimeField.svelte';
  import LiveCaptionsSwitch from '../broadcast/LiveCaptionsSwitch.svelte';
  import CollectionField from '../../actions/CollectionField.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import Audience from '../../../video/audience/Audience.svelte';

  interface Props {
    /** Null for a new one. The form reads it once. */
    stream: Stream | null;
    /** The text of the button. */
    action: string;
    onSave(details: NewStream): Promise<void>;
  }
  const { stream, action, onSave }: Props = $props();

  const first = untrack(() => stream);
  const loading = new Attempt();
  const saving = new Attempt();
  let title = $state(first?.title ?? '');
  let audience: AudienceChoice = $state.raw(audienceOf(first ?? { visibility: 'private', shared_with: null }));
  let live_captions = $state(first?.live_captions ?? false);
  let low_latency = $state(first?.low_latency ?? false);
  let start = $state(first?.starts_at ?? null);
  let home: Collection | null = $state.raw(null);
  let homeField: CollectionField | undefined = $state();

  onMount(() => {
    const id = first?.collection;
    if (id) void loading.run(async () => void (home = await getCollection(id)));
  });

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    // An older web service would refuse this field.
    const starts_at = start === (stream?.starts_at ?? null) ? undefined : start;
    if (await homeField?.complete())
      await saving.run(() => onSave({ title: title.trim(), ...audience, collection: home?.id, live_captions, low_latency, starts_at }));
  }
</script>

<form class="form" onsubmit={submit}>
  <label class="field">
    {m.upload_name()}
    <input
      class="input"
      placeholder={m.live_title_example()}
      maxlength={TITLE_CHARS_MAX}
      pattern=".*\S.*"
      required
      data-focus
      bind:value={title}
    />
  </label>
  <CollectionField bind:this={homeField} bind:value={home} />
  {#if loading.error}<Notice error={loading.error} />{/if}
  {#if home}<p class="muted">{m.live_collection_hint({ title: home.title })}</p>{/if}
  <Audience folds {home} value={audience} owner={first?.owner} onChange={(chosen) => (audience = chosen)} />
  <TimeField label={m.live_start_field()} hint={m.live_start_hint()} value={start} onChange={(time) => (start = time)} />
  <LiveCaptionsSwitch bind:checked={live_captions} />
  <ExplainedSwitch label={m.live_low_latency()} hint={m.live_low_latency_hint()} bind:checked={low_latency} />
  {#if first}<p class="muted">{m.live_narrowing_hint()}</p>{/if}
  {#if saving.error}<Notice error={saving.error} />{/if}
  <div class="form-buttons"><button class="button primary" type="submit" disabled={saving.busy || loading.busy}>{action}</button></div>
</form>
