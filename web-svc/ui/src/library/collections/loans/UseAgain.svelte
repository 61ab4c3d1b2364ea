<!-- Copies a collection, and leads to the share dialog of the copy. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { changeCollection, type Collection } from '../../../api/library/collections';
  import { copyCollection, type CopiedCollection } from '../../../api/library/loans';
  import { TITLE_CHARS_MAX } from '../../../api/video';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { collectionPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import VideoNames from './VideoNames.svelte';

  interface Props {
    collection: Collection;
    onClose(): void;
  }
  const { collection, onClose }: Props = $props();

  const formId = $props.id();
  const attempt = new Attempt();
  let open = $state(true);
  let title = $state(untrack(() => [...m.loans_copy_name({ title: collection.title })].slice(0, TITLE_CHARS_MAX).join('')));
  let takes_attendance = $state(untrack(() => collection.takes_attendance));
  let allowsDownload = $state(false);
  let copy = $state.raw<CopiedCollection | null>(null);
  const lacking = $derived(copy?.not_lent ?? []);

  $effect(() => {
    if (!open) onClose();
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(async () => {
      // Another attempt must not make a second copy.
      const hasSeenCopy = copy !== null;
      const made = (copy ??= await copyCollection(collection.id, title.trim(), allowsDownload));
      if (made.takes_attendance !== takes_attendance) await changeCollection(made.id, { takes_attendance });
      if (hasSeenCopy || made.not_lent.length === 0) navigation.go(`${collectionPath(made.id)}?share`);
    });
  }
</script>

<Dialog title={m.loans_copy_title({ title: collection.title })} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    {#if lacking.length > 0}
      <div class="notice warning" role="alert">
        <div>
          <strong>{m.loans_copy_lacks({ count: lacking.length })}</strong>
          <p>{m.loans_copy_lacks_hint()}</p>
          <VideoNames videos={lacking} />
        </div>
      </div>
    {:else}
      <p class="muted">{m.loans_copy_hint()}</p>
      <label class="field">
        {m.collections_new_title()}
        <input
          class="input"
          required
          pattern=".*\S.*"
          maxlength={TITLE_CHARS_MAX}
          readonly={copy !== null}
          bind:value={title}
          onfocus={(event) => event.currentTarget.select()}
        />
      </label>
      <label class="check-row">
        <input class="check" type="checkbox" disabled={copy !== null} bind:checked={allowsDownload} />{m.loans_copy_download()}
      </label>
      {#if collection.takes_attendance}
        <label class="check-row"><input class="check" type="checkbox" bind:checked={takes_attendance} />{m.statistics_record()}</label>
      {/if}
    {/if}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{copy ? m.shell_close() : m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={formId} disabled={attempt.busy}>
      {lacking.length > 0 ? m.loans_copy_share() : m.collect_create()}
    </button>
  {/snippet}
</Dialog>
