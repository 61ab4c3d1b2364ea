<script lang="ts">
  import type { Sharee } from '../../../api/accounts/accounts';
  import { changeCollection, type Collection, type CollectionPatch } from '../../../api/library/collections';
  import type { SharedWith as Names } from '../../../api/video';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatList } from '../../../utilities/format';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import PickField from '../../../video/audience/PickField.svelte';
  import SharedWith from '../../../video/audience/SharedWith.svelte';
  import MissingRole from './MissingRole.svelte';

  interface Props {
    collection: Collection;
    onChange(collection: Collection): void;
  }
  const { collection, onChange }: Props = $props();

  const attempt = new Attempt();
  /** The list that is being saved. The next change starts from it. */
  let pending: Names | null = $state.raw(null);
  let saving: Promise<unknown> = Promise.resolve();
  let heir: Sharee | null = $state.raw(null);

  const editors = $derived(pending ?? collection.editors ?? { users: [], groups: [] });
  const isMine = $derived(collection.owner === session.user?.display_name);

  /** One after the other, so that the last change wins. */
  async function save(patch: CollectionPatch): Promise<void> {
    const [{ id }, report] = [collection, onChange];
    saving = saving.then(() => attempt.run(async () => report(await changeCollection(id, patch))));
    await saving;
  }

  async function saveEditors(next: Names): Promise<void> {
    pending = next;
    await save({ editors: next });
    if (pending === next) pending = null;
  }

  function give({ name }: Sharee): void {
    const me = isMine && session.user ? [session.user.name] : [];
    const users = [...editors.users.filter((user) => user !== name && !me.includes(user)), ...me];
    heir = null;
    void save({ owner: name, editors: { ...editors, users } });
  }
</script>

<p class="muted">{m.sharing_editors_hint()}</p>
{#if collection.can_own}
  <SharedWith value={editors} owner={collection.owner} areEditors onChange={(next) => void saveEditors(next)} />
  <MissingRole {collection} />
  {#if collection.lent_count && editors.users.length + editors.groups.length > 0}
    <div class="notice"><div>{m.loans_remove_editor()}</div></div>
  {/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <PickField
    label={m.sharing_give()}
    hint={isMine ? m.sharing_give_stay() : m.sharing_give_hint()}
    accepts={({ kind }) => kind === 'person'}
    onPick={(person) => (heir = person)}
  />
  {#if heir}
    {const person = $derived(heir)}
    {#if collection.lent_count}<div class="notice warning"><div>{m.loans_give_collection()}</div></div>{/if}
    <div class="form-buttons">
      <button class="button" type="button" onclick={() => (heir = null)}>{m.shell_cancel()}</button>
      <button class="button primary" type="button" onclick={() => give(person)}>
        {m.sharing_give_to({ name: person.label })}
      </button>
    </div>
  {/if}
{:else}
  <p>{formatList([collection.owner ?? [], editors.groups, editors.users].flat())}</p>
  <p class="muted">{m.sharing_editors_fixed()}</p>
{/if}
