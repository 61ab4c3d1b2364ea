<script lang="ts">
  import { onMount } from 'svelte';
  import { changeCollection, createCollection, type Collection } from '../../api/library/collections';
  import { DESCRIPTION_CHARS_MAX, TITLE_CHARS_MAX } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import TimeField from '../../components/fields/TimeField.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { connection } from '../../api/offline/connection.svelte';
  import { keepFields } from '../../api/offline/drafts.svelte';
  import ExplainedSwitch from '../../components/fields/ExplainedSwitch.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { ownChannel } from '../channels/own-channel.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    /** Null creates a new one. */
    collection: Collection | null;
    onSave(collection: Collection): void;
    onClose(): void;
  }
  const { collection, onSave, onClose }: Props = $props();

  const formId = $props.id();
  const attempt = new Attempt();
  let open = $state(true);
  // svelte-ignore state_referenced_locally
  const draft = $state({ title: collection?.title ?? '', description: collection?.description ?? '' });
  // svelte-ignore state_referenced_locally
  let due_at = $state(collection?.due_at ?? null);
  // svelte-ignore state_referenced_locally
  let end = $state(collection?.available_until ?? null);
  // svelte-ignore state_referenced_locally
  let allowsComments = $state(collection?.allow_comments ?? false);
  // svelte-ignore state_referenced_locally
  let isInChannel = $state(Boolean(collection?.channel));
  // svelte-ignore state_referenced_locally
  const start = collection;
  const channelName = $derived(collection?.is_own && collection.owner && ownChannel.isOpen ? ownChannel.current?.name : undefined);
  onMount(() => {
    if (collection && !launch.token) ownChannel.loadQuietly();
  });

  const forgetDraft = keepFields(() => `collection:${collection?.id ?? ''}`, draft, ['title', 'description']);

  $effect(() => {
    if (open) return;
    // Somebody who closes the dialog because it cannot save still wants the text.
    if (!attempt.error && !connection.isLost) forgetDraft();
    onClose();
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    const isWarned = attempt.error !== null;
    void attempt.run(async () => {
      // Only the edited fields are sent. After a refusal, the person knows of the other change, and may save again.
      const tag = isWarned ? undefined : start?.etag;
      const title = draft.title === start?.title ? undefined : draft.title;
      const description = draft.description === start?.description ? undefined : draft.description;
      const due = due_at === (start?.due_at ?? null) ? undefined : due_at;
      const available_until = end === (start?.available_until ?? null) ? undefined : end;
      const allow_comments = allowsComments === Boolean(start?.allow_comments) ? undefined : allowsComments;
      const in_channel = isInChannel === Boolean(start?.channel) ? undefined : isInChannel;
      onSave(
        await (collection
          ? changeCollection(collection.id, { title, description, due_at: due, available_until, allow_comments, in_channel }, tag)
          : createCollection(draft)),
      );
      forgetDraft();
      open = false;
    });
  }
</script>

<Dialog title={collection ? m.collections_edit() : m.collections_new()} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    <label class="field">
      {m.edit_name()}
      <input class="input" required pattern=".*\S.*" maxlength={TITLE_CHARS_MAX} bind:value={draft.title} />
    </label>
    <label class="field">
      {m.edit_description()}
      <textarea class="input" rows="4" maxlength={DESCRIPTION_CHARS_MAX} bind:value={draft.description}></textarea>
    </label>
    {#if collection}
      <TimeField label={m.collections_due_field()} hint={m.collections_due_hint()} value={due_at} onChange={(time) => (due_at = time)} />
      <TimeField label={m.ends_field()} hint={m.ends_collection_hint()} value={end} onChange={(time) => (end = time)} />
      <div class="field">
        <label class="check-row">
          <input class="switch" type="checkbox" role="switch" bind:checked={allowsComments} />{m.comments_switch()}
        </label>
        <p class="hint">{m.comments_switch_hint()}</p>
      </div>
      {#if channelName}
        <ExplainedSwitch label={m.channels_show_in({ name: channelName })} hint={m.channels_show_in_hint()} bind:checked={isInChannel} />
      {/if}
    {:else}
      <p class="muted">{m.collections_new_hint()}</p>
    {/if}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={formId} disabled={attempt.busy}>
      {collection ? m.shell_save() : m.collections_create()}
    </button>
  {/snippet}
</Dialog>
