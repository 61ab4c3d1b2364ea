<script lang="ts">
  import { untrack } from 'svelte';
  import Icon from '../../components/Icon.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import LegalLink from '../../components/branding/LegalLink.svelte';
  import { currentPlace, places } from './places';
  import { checkUsed } from './used-places.svelte';

  const { main } = $derived(places());
  const page = $derived(navigation.route.page);
  const current = $derived(currentPlace(main, page));
  /** The session loads again whenever the tab is shown. */
  const mayUpload = $derived(session.mayUpload);

  $effect(() => {
    const opened = page;
    if (mayUpload) untrack(() => checkUsed(opened));
  });

  /** If this code does not arrive, the list of collections still has the pinned ones. */
  const loadPinned = () => import('../../library/collections/Pinned.svelte').catch(() => null);
</script>

<nav class="sidebar" aria-label={m.shell_main_menu()}>
  {#each main as place (place.page)}
    <a class="nav-item" href={place.path} aria-current={place === current ? 'page' : undefined}>
      <Icon icon={place.icon} /><span class="label">{place.name}</span>
      {#if place.shortName}<span class="label short">{place.shortName}</span>{/if}
    </a>
  {/each}
  {#if session.user}
    {#await loadPinned() then pinned}
      {#if pinned}<pinned.default />{/if}
    {/await}
  {/if}
  <LegalLink />
</nav>
