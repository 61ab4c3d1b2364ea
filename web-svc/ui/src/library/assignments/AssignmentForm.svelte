<script lang="ts">
  import { untrack } from 'svelte';
  import { NAME_CHARS_MAX } from '../../api/accounts/accounts';
  import { addHandInLink, changeHandInLink, type Collection, type HandInLink } from '../../api/library/collections';
  import { isAhead } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { fromFieldTime, toFieldTime } from '../../components/fields/local-time';
  import { Attempt } from '../../api/attempt.svelte';
  import { bytesToGigabytes, gigabytesToBytes } from '../../utilities/format';
  import { session } from '../../api/session.svelte';
  import { connection } from '../../api/offline/connection.svelte';
  import { keepFields } from '../../api/offline/drafts.svelte';
  import { m } from '../../paraglide/messages';
  import { titleOf } from './assignment-texts';

  interface Props {
    collection: Collection;
    /** Null creates a new one. */
    assignment: HandInLink | null;
    /** All assignments of the collection, the oldest first. */
    existing?: HandInLink[];
    onSave(assignment: HandInLink): Promise<void>;
    onClose(): void;
  }
  const { collection, assignment, existing = [], onSave, onClose }: Props = $props();

  /** The server's limits. */
  const ASSIGNMENTS_MAX = 366;
  const INSTRUCTIONS_CHARS_MAX = 10_000;
  const DAYS_DEFAULT = 14;
  const QUOTA_GB_DEFAULT = 20;

  const formId = $props.id();
  const attempt = new Attempt();
  const first = untrack(() => ({
    name: assignment?.name ?? '',
    instructions: assignment?.instructions ?? '',
    due: toFieldTime(assignment?.expires_at ?? defaultDate()),
    quota_gb: assignment ? bytesToGigabytes(assignment.quota_bytes) : QUOTA_GB_DEFAULT,
    listed: assignment ? Boolean(assignment.listed) : isClass(collection),
  }));
  const draft = $state({ ...first });
  let open = $state(true);

  const replaced = $derived(existing.length >= ASSIGNMENTS_MAX ? existing.find(({ expires_at }) => !isAhead(expires_at)) : undefined);
  /** An assignment that is over can get another title and keep its date. */
  const keepsDate = $derived(assignment !== null && draft.due === first.due);

  const forgetDraft = keepFields(() => `assignment:${assignment?.id ?? collection.id}`, draft, ['name', 'instructions']);

  $effect(() => {
    if (open) return;
    // Somebody who closes the dialog because it cannot save still wants the text.
    if (!attempt.error && !connection.isLost) forgetDraft();
    onClose();
  });

  function defaultDate(): string {
    const today = new Date();
    return new Date(today.getFullYear(), today.getMonth(), today.getDate() + DAYS_DEFAULT, 23, 59).toISOString();
  }

  function isClass({ course, shared_with }: Collection): boolean {
    return Boolean(course || shared_with?.groups?.length || shared_with?.users?.length);
  }

  function save(): Promise<HandInLink> {
    const details = {
      name: draft.name.trim(),
      instructions: draft.instructions === first.instructions ? undefined : draft.instructions,
      expires_at: keepsDate ? undefined : fromFieldTime(draft.due),
      quota_bytes: assignment && draft.quota_gb === first.quota_gb ? undefined : gigabytesToBytes(draft.quota_gb),
      listed: draft.listed,
    };
    if (assignment) return changeHandInLink(collection.id, assignment.id, details);
    return addHandInLink(collection.id, details);
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(async () => {
      await onSave(await save());
      forgetDraft();
      open = false;
    });
  }
</script>

<Dialog title={assignment ? m.desk_change() : m.desk_new()} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    {#if collection.archived}<div class="notice warning"><div>{m.ends_archived_hand_ins()}</div></div>{/if}
    {#if replaced}<div class="notice warning"><div>{m.desk_replaces({ max: ASSIGNMENTS_MAX, title: titleOf(replaced) })}</div></div>{/if}
    <label class="field">
      {m.edit_name()}
      <input class="input" required pattern=".*\S.*" autocomplete="off" maxlength={NAME_CHARS_MAX} bind:value={draft.name} />
    </label>
    <label class="field">
      {m.desk_instructions()}
      <textarea class="input" rows="4" dir="auto" maxlength={INSTRUCTIONS_CHARS_MAX} bind:value={draft.instructions}></textarea>
    </label>
    <label class="field">
      {m.desk_date()}
      <input
        class="input"
        type="datetime-local"
        required
        min={keepsDate ? undefined : toFieldTime(new Date().toISOString())}
        max="2199-12-31T23:59"
        bind:value={draft.due}
      />
    </label>
    {#if !session.open}
      <label class="check-row"><input class="check" type="checkbox" bind:checked={draft.listed} />{m.desk_listed()}</label>
    {/if}
    <label class="field">
      {m.desk_quota()}
      <input class="input" type="number" min="0.001" max="1000000" step="any" required bind:value={draft.quota_gb} />
    </label>
    {#if !assignment}<p class="muted">{m.desk_new_hint()}</p>{/if}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={formId} disabled={attempt.busy}>
      {assignment ? m.shell_save() : m.desk_create()}
    </button>
  {/snippet}
</Dialog>

<style>
  input {
    min-width: 0;
  }
</style>
