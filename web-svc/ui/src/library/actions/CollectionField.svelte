<script lang="ts">
  import { onMount, tick } from 'svelte';
  import { createCollection, listOwnCollections, type Collection } from '../../api/library/collections';
  import { TITLE_CHARS_MAX } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    /** A collection that the person may edit, or null for none. */
    value: Collection | null;
    /** The name of the choice that stands for null. */
    none?: string;
  }
  let { value = $bindable(), none = m.collections_none() }: Props = $props();

  /** No id looks like this. */
  const NEW = 'new';

  const id = $props.id();
  const attempt = new Attempt();
  let own: Collection[] = $state.raw([]);
  let isNaming = $state(false);
  let title = $state('');
  let titleField: HTMLInputElement | undefined = $state();

  // Administrators may edit collections that are not among their own.
  const choices = $derived(value && !own.some((known) => known.id === value?.id) ? [value, ...own] : own);

  onMount(() => attempt.load(load));

  async function load(): Promise<void> {
    // Without accounts, collections have no owner.
    const whose = session.open ? { all: true } : { mine: true };
    const listed = await listOwnCollections({ ...whose, archived: false });
    own = [...own, ...listed.filter((found) => !own.some((known) => known.id === found.id))];
  }

  async function choose(chosen: string): Promise<void> {
    isNaming = chosen === NEW;
    if (!isNaming) value = choices.find((known) => known.id === chosen) ?? null;
    await tick();
    titleField?.focus();
  }

  /** Creates the collection whose title somebody has typed. Returns false if the field is not complete. */
  export async function complete(): Promise<boolean> {
    if (!isNaming) return true;
    if (attempt.busy || !title.trim()) {
      titleField?.focus();
      return false;
    }
    return attempt.run(async () => {
      const created = await createCollection({ title: title.trim() });
      own = [created, ...own];
      value = created;
      isNaming = false;
      title = '';
      document.getElementById(id)?.focus();
    });
  }

  function createWithEnter(event: KeyboardEvent): void {
    if (event.key !== 'Enter') return;
    // The field may be part of another form.
    event.preventDefault();
    void complete();
  }
</script>

<div class="field">
  <label for={id}>{m.collections_one()}</label>
  <select {id} class="input" bind:value={() => (isNaming ? NEW : (value?.id ?? '')), (chosen) => void choose(chosen)}>
    <option value="">{none}</option>
    {#each choices as choice (choice.id)}<option value={choice.id}>{choice.title}</option>{/each}
    <option value={NEW}>{m.collections_new_choice()}</option>
  </select>
  {#if isNaming}
    <div class="naming">
      <input
        class="input"
        aria-label={m.collections_new_title()}
        placeholder={m.collections_new_title()}
        maxlength={TITLE_CHARS_MAX}
        bind:this={titleField}
        bind:value={title}
        onkeydown={createWithEnter}
      />
      <button class="button" type="button" disabled={attempt.busy} onclick={() => void complete()}>{m.collections_create()}</button>
    </div>
  {/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</div>

<style>
  .field {
    grid-template-columns: minmax(0, 1fr);
  }

  .naming {
    display: flex;
    gap: var(--space-2);
  }

  .naming .button {
    height: auto;
  }
</style>
