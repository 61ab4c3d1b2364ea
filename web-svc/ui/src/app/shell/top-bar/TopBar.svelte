<script lang="ts">
  import { ArrowLeft, PanelLeft, Search } from 'lucide';
  import { flushSync } from 'svelte';
  import Icon from '../../../components/Icon.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import NoticeBell from '../../../site/notices/NoticeBell.svelte';
  import { m } from '../../../paraglide/messages';
  import AccountMenu from './AccountMenu.svelte';
  import Brand from '../Brand.svelte';
  import SearchField from './SearchField.svelte';
  import { sidebar } from '../sidebar-width.svelte';
  import UploadMenu from './UploadMenu.svelte';

  let searchField: SearchField | undefined = $state();
  /** On phones, the field takes the place of the logo while somebody searches. */
  let isSearching = $state(false);

  function openSearch(event: MouseEvent): void {
    event.preventDefault();
    flushSync(() => (isSearching = true));
    // Phones show their keyboard only if this happens during the click.
    searchField?.focus();
  }
</script>

<header class="topbar" data-search={isSearching || navigation.route.page === 'search' ? '' : undefined}>
  <button
    class="icon-button sidebar-toggle"
    type="button"
    aria-label={m.shell_fold()}
    aria-pressed={sidebar.isRail}
    onclick={() => sidebar.toggle()}
  >
    <Icon icon={PanelLeft} />
  </button>
  <div class="topbar-brand"><Brand /></div>
  {#if isSearching}
    <button class="icon-button search-end" type="button" aria-label={m.shell_close()} onclick={() => (isSearching = false)}>
      <Icon icon={ArrowLeft} />
    </button>
  {/if}
  <SearchField bind:this={searchField} onLeave={() => (isSearching = false)} />
  <div class="topbar-end">
    <!-- The buttons depend on the person, and they must not move. -->
    {#if session.settled}
      <a class="icon-button search-button" href="/search" aria-label={m.shell_search()} onclick={openSearch}><Icon icon={Search} /></a>
      <UploadMenu />
      {#if session.user}{#key session.user.id}<NoticeBell />{/key}{/if}
      <AccountMenu />
      {#if session.signedOut}<a class="button primary" href={loginPath(navigation.path)}>{m.shell_sign_in()}</a>{/if}
    {/if}
  </div>
</header>
