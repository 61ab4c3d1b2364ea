<script lang="ts">
  import Icon from '../../components/Icon.svelte';
  import { formatPercent } from '../../utilities/format';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { uploadStatus } from '../../video/file-sender/upload-status.svelte';
  import { currentPlace, places } from './places';

  // Upload is in the middle, where thumbs reach it.
  const tabs = $derived.by(() => {
    const { main, upload } = places();
    const found = main.filter((place) => place.isInBar);
    return upload ? found.toSpliced(2, 0, upload) : found;
  });
  const current = $derived(currentPlace(tabs, navigation.route.page));
</script>

<nav class="tabbar" aria-label={m.shell_main_menu()}>
  <!-- The number of tabs depends on the person, and they must not move. -->
  {#if session.settled}
    {#each tabs as place (place.page)}
      <a href={place.path} aria-current={place === current ? 'page' : undefined}>
        <Icon icon={place.icon} />
        {place.page === 'upload' && uploadStatus.sending ? formatPercent(uploadStatus.progress) : place.name}
      </a>
    {/each}
  {/if}
</nav>
