<!-- The people of the audience, or of one of its groups, who have not handed in through a link. -->
<script lang="ts">
  import { listMissingHandIns, type Collection } from '../../api/collections';
  import { explain } from '../../api/problem';
  import Notice from '../../components/Notice.svelte';
  import { formatList } from '../../lib/format';
  import { m } from '../../paraglide/messages';
  import MissingPeople from '../../statistics/MissingPeople.svelte';

  const { collection, linkId }: { collection: Collection; linkId: string } = $props();

  let group = $state('');
  const groups = $derived(collection.shared_with?.groups ?? []);
  const answer = $derived(listMissingHandIns(collection.id, linkId, group || undefined));
</script>

{#if groups.length + (collection.shared_with?.users?.length ?? 0) > 1 && groups.length > 0}
  <label class="field">
    {m.collections_missing_group()}
    <select class="input" bind:value={group}>
      <option value="">{m.collections_missing_everybody()}</option>
      {#each groups as name (name)}<option value={name}>{name}</option>{/each}
    </select>
  </label>
{/if}
{#await answer then { expected, missing, typed_names }}
  {#if expected === 0 && !group}
    <p>{m.collections_missing_nobody_named()}</p>
  {:else}
    {@const label = m.collections_missing_count({ count: missing.length, total: expected })}
    <strong>{label}</strong>
    {#if missing.length > 0}<MissingPeople people={missing} {label} />{/if}
  {/if}
  {#if typed_names.length > 0}<p class="muted">{m.collections_missing_typed({ names: formatList(typed_names) })}</p>{/if}
{:catch error}
  <Notice error={explain(error)} />
{/await}
