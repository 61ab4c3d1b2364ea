<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Route } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { session } from '../../api/session.svelte';
  import LegalLink from '../../components/branding/LegalLink.svelte';
  import { site } from '../../components/branding/site.svelte';
  import Brand from './Brand.svelte';
  import DropAnywhere from './DropAnywhere.svelte';
  import PlaceTabs from './PlaceTabs.svelte';
  import SideBar from './SideBar.svelte';
  import { sidebar } from './sidebar-width.svelte';
  import TabBar from './TabBar.svelte';
  import TopBar from './top-bar/TopBar.svelte';

  interface Props {
    page: Route['page'];
    main: HTMLElement | undefined;
    children: Snippet;
  }
  let { page, main = $bindable(), children }: Props = $props();

  const isEmbed = $derived(page.startsWith('embed'));
  /** Pages for people who are not in yet, or who only see one video. */
  const isPlain = $derived(['login', 'setup', 'invite', 'password', 'mail-link', 'guest', 'guest-collection', 'guest-stream', 'hand-in', 'join'].includes(page));

  /** Only administrators load this code. If it does not arrive, the page works without the banner. */
  const loadBanner = () => import('../../site/machines/HealthBanner.svelte').catch(() => null);

  function skip(event: MouseEvent): void {
    event.preventDefault();
    main?.focus();
  }
</script>

{#if isEmbed}
  {@render children()}
{:else if isPlain}
  <div class="plain-frame">
    <header><Brand /></header>
    <main class="plain-content" id="main" tabindex="-1" bind:this={main}>{@render children()}</main>
    {#if site.current.legal_url}<footer><LegalLink /></footer>{/if}
  </div>
{:else}
  <div class="app" data-sidebar={sidebar.isRail ? 'rail' : undefined}>
    <a class="skip" href="#main" onclick={skip}>{m.shell_skip()}</a>
    <TopBar />
    <SideBar />
    <main class="sheet" id="main" tabindex="-1" bind:this={main}>
      <PlaceTabs {page} />
      {#if session.isAdmin}
        {#await loadBanner() then banner}
          {#if banner}<banner.default />{/if}
        {/await}
      {/if}
      {@render children()}
      {#if site.current.legal_url}<footer class="on-phones"><LegalLink /></footer>{/if}
    </main>
    <TabBar />
  </div>
  {#if session.mayUpload}<DropAnywhere />{/if}
{/if}

<style>
  main:focus {
    outline: none;
  }

  /* Wider screens have the link in the sidebar. */
  .on-phones {
    margin-top: var(--space-6);
    text-align: center;
  }

  @media (min-width: 40rem) {
    .on-phones {
      display: none;
    }
  }
</style>
