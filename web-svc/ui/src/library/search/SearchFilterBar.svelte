<script lang="ts">
  import { listAll, listCollections } from '../../api/library/collections';
  import ChoiceChip from '../../components/fields/ChoiceChip.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { searchPath, type SearchFilters } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    q: string;
    filters: SearchFilters;
  }
  const { q, filters }: Props = $props();

  const places = $derived([
    { value: undefined, label: m.search_everywhere() },
    { value: 'titles', label: m.search_titles() },
    { value: 'spoken', label: m.search_in_video() },
  ] as const);

  let listed: { value: string; label: string }[] = $state.raw([]);
  // The address can name a collection that is unlisted or gone.
  const isUnlisted = $derived(filters.collection && !listed.some(({ value }) => value === filters.collection));
  const collections = $derived(isUnlisted ? [{ value: filters.collection, label: m.search_one_collection() }, ...listed] : listed);

  $effect(() => {
    if (!session.settled) return;
    const abort = new AbortController();
    const all = session.isAdmin;
    listAll((cursor) => listCollections({ all, cursor, limit: 100 }, abort.signal)).then(
      (items) => (listed = items.map(({ id, title }) => ({ value: id, label: title })).sort((a, b) => a.label.localeCompare(b.label))),
      // The search works without this filter.
      () => {},
    );
    return () => abort.abort();
  });

  function choose(changes: SearchFilters): void {
    navigation.replace(searchPath(q, { ...filters, ...changes }));
  }
</script>

{#snippet day(name: 'from' | 'to', label: string)}
  <label>
    {label}
    <input class="input" type="date" max="2999-12-31" value={filters[name] ?? ''} onchange={(event) => choose({ ...filters, [name]: event.currentTarget.value || undefined })} />
  </label>
{/snippet}

<div class="filters">
  <div class="segments" role="group" aria-label={m.search_place()}>
    {#each places as place (place.value)}
      <button type="button" aria-pressed={filters.place === place.value} onclick={() => choose({ place: place.value })}>{place.label}</button>
    {/each}
  </div>
  <ChoiceChip
    label={m.search_length()}
    value={filters.length}
    choices={[
      { label: m.search_any_length() },
      { value: 'short', label: m.search_short() },
      { value: 'medium', label: m.search_medium() },
      { value: 'long', label: m.search_long() },
    ]}
    onChoose={(length) => choose({ length })}
  />
  <ChoiceChip
    label={m.search_age()}
    value={filters.age}
    choices={[
      { label: m.search_any_age() },
      { value: 'week', label: m.search_week() },
      { value: 'month', label: m.search_month() },
      { value: 'year', label: m.search_year() },
      { value: 'dates', label: m.search_dates() },
    ]}
    onChoose={(age) => choose({ age, from: undefined, to: undefined })}
  />
  {#if filters.age === 'dates'}{@render day('from', m.search_from())}{@render day('to', m.search_to())}{/if}
  {#if collections.length > 0}
    <ChoiceChip
      label={m.search_collection()}
      value={filters.collection}
      choices={[{ label: m.search_any_collection() }, ...collections]}
      onChoose={(collection) => choose({ collection })}
    />
  {/if}
</div>

<style>
  .filters {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
    margin: var(--space-4) 0 var(--space-5);
  }

  label {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
</style>
