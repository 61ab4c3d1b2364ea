<script lang="ts">
  import { untrack } from 'svelte';
  import { AUDIENCES, audienceName } from '../../api/library/audiences';
  import type { Visibility } from '../../api/video';
  import ChoiceChip from '../../components/fields/ChoiceChip.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { studioPath, type StudioFilters } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import type { OwnVideos } from './own-videos';

  interface Props {
    filters: StudioFilters;
    figures: OwnVideos | null;
  }
  const { filters, figures }: Props = $props();

  const TYPING_PAUSE_MS = 250;
  const STATES = [
    { state: 'processing', name: m.studio_processing },
    { state: 'failed', name: m.studio_failed },
  ] as const;

  let text = $state(untrack(() => filters.q ?? ''));
  let timer: ReturnType<typeof setTimeout> | undefined;

  // The address may name a tag that is not among the most used ones.
  const tags = $derived([...new Set([...(figures?.tags.map(({ name }) => name) ?? []), ...(filters.tag ? [filters.tag] : [])])]);
  const searched = $derived(filters.q ?? '');

  // A link or the back button can change the address.
  $effect(() => {
    if (searched !== untrack(() => text.trim())) text = searched;
  });
  $effect(() => () => clearTimeout(timer));

  function change(part: StudioFilters): void {
    navigation.replace(studioPath({ ...filters, q: text.trim() || undefined, ...part }));
  }

  function searchSoon(): void {
    clearTimeout(timer);
    timer = setTimeout(() => change({}), TYPING_PAUSE_MS);
  }
</script>

<div class="filters">
  <input
    class="input"
    type="search"
    aria-label={m.studio_find()}
    placeholder={figures ? m.studio_find_in({ count: figures.count }) : m.studio_find()}
    bind:value={text}
    oninput={searchSoon}
  />
  <ChoiceChip
    label={m.home_sort()}
    value={filters.sort}
    choices={[
      { label: m.home_sort_newest() },
      { value: 'oldest', label: m.home_sort_oldest() },
      { value: 'recorded', label: m.home_sort_recorded() },
      { value: 'recorded-oldest', label: m.home_sort_recorded_oldest() },
      { value: 'title', label: m.home_sort_title() },
      { value: 'largest', label: m.studio_sort_largest() },
    ]}
    onChoose={(sort) => change({ sort })}
  />
  {#each STATES as { state, name } (state)}
    {const isOn = $derived(filters.state === state)}
    {#if figures?.[state] || isOn}
      <button class="chip" type="button" aria-pressed={isOn} onclick={() => change({ state: isOn ? undefined : state })}>
        {name()} <span class="number">{figures?.[state]}</span>
      </button>
    {/if}
  {/each}
  {#if tags.length > 0}
    <ChoiceChip
      label={m.studio_tag()}
      value={filters.tag}
      choices={[{ label: m.studio_all_tags() }, ...tags.map((value) => ({ value, label: value }))]}
      onChoose={(tag) => change({ tag })}
    />
  {/if}
  <ChoiceChip
    label={m.studio_own_audience()}
    value={filters.visibility}
    choices={[
      { label: m.studio_all_audiences() },
      ...(Object.keys(AUDIENCES) as Visibility[]).map((value) => ({ value, label: audienceName(value) })),
    ]}
    onChoose={(visibility) => change({ visibility })}
  />
  <ChoiceChip
    label={m.edit_captions()}
    value={filters.captions}
    choices={[
      { label: m.studio_any_captions() },
      { value: 'none', label: m.studio_no_captions() },
      { value: 'automatic', label: m.studio_automatic_captions() },
    ]}
    onChoose={(captions) => change({ captions })}
  />
</div>

<style>
  .filters {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-height: 3.5rem;
    margin-inline: -4px;
    padding-inline: 4px;
    overflow-x: auto;
    scrollbar-width: thin;
  }

  input {
    flex: 0 1 17rem;
    min-width: 10rem;
    min-height: var(--control);
    padding-block: 0.25rem;
  }
</style>
