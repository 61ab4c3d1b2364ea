<!-- Sets, confirms or cancels the day of a collection's deletion. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { changeCollection, type Collection } from '../../../api/library/collections';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import AttendanceLoss from '../../statistics/attendance/AttendanceLoss.svelte';
  import { hasCome } from './deletion';

  interface Props {
    collection: Collection;
    onSave(collection: Collection): void;
    onClose(): void;
  }
  const { collection, onSave, onClose }: Props = $props();

  const formId = $props.id();
  const attempt = new Attempt();
  // The service wants an hour between the choice and noon UTC of that day.
  const earliest = new Date(Date.now() + 13 * 3_600_000).toISOString().slice(0, 10);
  let open = $state(true);
  let day = $state(untrack(() => collection.delete_on ?? ''));
  const isAtOnce = $derived(hasCome(day) && day === collection.delete_on);

  $effect(() => {
    if (!open) onClose();
  });

  function save(delete_on: string | null): void {
    void attempt.run(async () => {
      onSave(await changeCollection(collection.id, { delete_on }));
      open = false;
    });
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    save(day);
  }
</script>

<Dialog title={m.ends_deletion_title({ title: collection.title })} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    <p>{m.ends_deletion_goes()}</p>
    <p>{m.ends_deletion_stays()}</p>
    <div class="field">
      <label for="{formId}-day">{m.ends_deletion_day()}</label>
      <!-- A mistyped year must not delete anything. -->
      <input
        id="{formId}-day"
        class="input"
        type="date"
        required
        min={collection.deletion_waits ? collection.delete_on : earliest}
        max="2199-12-31"
        aria-describedby="{formId}-hint"
        bind:value={day}
      />
      <p id="{formId}-hint" class="hint" aria-live="polite">{isAtOnce ? m.ends_deletion_at_once() : m.ends_deletion_hint()}</p>
    </div>
    {#if collection.takes_attendance}<AttendanceLoss cause="collection" collections={[collection]} />{/if}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    {#if collection.delete_on}
      <button class="button" type="button" disabled={attempt.busy} onclick={() => save(null)}>{m.ends_deletion_cancel()}</button>
    {:else}
      <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    {/if}
    <button class={['button', isAtOnce ? 'danger' : 'primary']} type="submit" form={formId} disabled={attempt.busy}>
      {isAtOnce ? m.ends_deletion_now() : m.shell_save()}
    </button>
  {/snippet}
</Dialog>
