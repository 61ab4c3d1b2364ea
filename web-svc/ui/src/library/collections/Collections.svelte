<script lang="ts">
  import { Layers, Plus, SearchX } from 'lucide';
  import { onMount, untrack } from 'svelte';
  import { listCollections, type Collection } from '../../api/library/collections';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import { PagedList } from '../../video/lists/paged-list.svelte';
  import SkeletonCards from '../../video/cards/SkeletonCards.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { collectionPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';
  import CollectionCard from './CollectionCard.svelte';
  import CollectionForm from './CollectionForm.svelte';
  import FindField from './FindField.svelte';
  import OnlyArchived from './ends/OnlyArchived.svelte';
  import { pins } from './pins.svelte';

  let q = $state('');
  let mine = $state(false);
  let archived = $state(false);
  let isCreating = $state(false);

  const all = $derived(session.isAdmin);
  // The back button loads the list again, because people change a collection on its own page.
  const list = $derived.by(() => {
    if (!session.settled) return null;
    const query = { q: q || undefined, mine, all, archived, completion: true };
    return new PagedList<Collection>(
      (cursor, signal) => listCollections({ ...query, cursor }, signal),
      ({ id }) => id,
    );
  });
  const isFiltered = $derived(q !== '' || mine || archived);
  const pinned = $derived(isFiltered ? [] : pins.items);
  const others = $derived(list?.items.filter(({ id }) => !pinned.some((pin) => pin.id === id)) ?? []);

  onMount(() => void (session.user && pins.load()));

  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });
</script>

<svelte:head><title>{pageTitle(m.collections_title())}</title></svelte:head>

<div class="section-head">
  <h1>{m.collections_title()}</h1>
  {#if session.mayUpload}
    <button class="button" type="button" onclick={() => (isCreating = true)}>
      <Icon icon={Plus} />{m.collections_new()}
    </button>
  {/if}
</div>

{#snippet empty()}
  <EmptyState title={m.collections_empty()} icon={Layers} level={2}>
    <p>{session.mayUpload ? m.collections_empty_create() : m.collections_empty_hint()}</p>
  </EmptyState>
{/snippet}

{#if list?.empty && !isFiltered && pinned.length === 0}
  {#if session.mayUpload}<OnlyArchived {all} {empty} onShowAll={() => (archived = true)} />{:else}{@render empty()}{/if}
{:else}
  <div class="chips">
    <FindField label={m.collections_find()} {q} onFind={(words) => (q = words)} />
    {#if session.hasAccount && session.mayUpload}
      <button class="chip" type="button" aria-pressed={mine} onclick={() => (mine = !mine)}>{m.home_mine()}</button>
    {/if}
    {#if session.mayUpload}
      <button class="chip" type="button" aria-pressed={archived} onclick={() => (archived = !archived)}>{m.ends_archived()}</button>
    {/if}
  </div>
  {#if list?.empty && isFiltered}<EmptyState title={m.collections_not_found()} icon={SearchX} level={2} />{/if}
  <!-- Phones have no sidebar, so the pinned collections come first here. -->
  <ul class="grid" aria-busy={!list || list.loading}>
    {#each [...pinned, ...others] as collection (collection.id)}<CollectionCard {collection} level={2} />{/each}
    {#if !list || list.loading}<SkeletonCards count={12} />{/if}
  </ul>
  {#if list}<LoadMore {list} />{/if}
{/if}

{#if isCreating}
  <CollectionForm collection={null} onSave={({ id }) => navigation.go(collectionPath(id))} onClose={() => (isCreating = false)} />
{/if}

<style>
  .chips {
    margin-bottom: var(--space-5);
  }
</style>
