<script lang="ts">
  import { KeyRound, Link, Lock } from 'lucide';
  import { onMount } from 'svelte';
  import { aboutLink, isOpenToAll, type ShareLink } from '../../api/library/share-urls';
  import CopyButton from '../../components/fields/CopyButton.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import Undo from '../../components/feedback/Undo.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import AddGuestLink from './AddGuestLink.svelte';
  import type { AudienceChanges } from './audience-changes.svelte';
  import type { ShareLinks } from './share-links.svelte';

  interface Props {
    links: ShareLinks;
    changes: AudienceChanges;
    /** False if the video's downloads are off. */
    allowsDownload: boolean;
    /** Says that everybody can watch without a guest link. */
    openText: string;
    /** True if everybody can watch the video through its collection. */
    isHomeOpen?: boolean;
    /** False if the person can only copy and end links. */
    mayAdd?: boolean;
  }
  const { links, changes, allowsDownload, openText, isHomeOpen = false, mayAdd = true }: Props = $props();

  const loading = new Attempt();
  const ending = new Attempt();
  let newest: string | null = $state(null);

  const protectsNothing = $derived(isOpenToAll(changes.current.visibility));

  onMount(load);

  function load(): void {
    void loading.run(() => links.load());
  }

  function makePrivate(): void {
    changes.choose({ ...changes.current, visibility: 'private' }, m.sharing_saved({ audience: m.sharing_private() }));
  }

  function showNewest(link: ShareLink): void {
    newest = link.id;
  }

  function scrollHere(row: HTMLElement): void {
    row.scrollIntoView({ block: 'nearest' });
  }
</script>

{#if isHomeOpen}
  <div class="notice"><div>{m.sharing_links_open_home()}</div></div>
{:else if protectsNothing}
  <div class="notice">
    <div>{openText}</div>
    <button class="button" type="button" onclick={makePrivate}><Icon icon={Lock} />{m.sharing_make_private()}</button>
  </div>
{:else}
  <p class="muted">{m.sharing_links_hint()}</p>
{/if}
{#if changes.attempt.error}<Notice error={changes.attempt.error} />{/if}
{#if loading.error}
  <Notice error={loading.error}><TryAgain onLoad={load} /></Notice>
{/if}
{#if links.items.length > 0}
  <ul aria-label={m.sharing_links()}>
    {#each links.items as link (link.id)}
      {const name = $derived(link.name || m.sharing_link())}
      <li class={{ newest: link.id === newest && !links.ended.includes(link.id) }} {@attach link.id === newest && scrollHere}>
        {#if links.ended.includes(link.id)}
          <Undo text={m.sharing_link_ended({ name })} onUndo={() => links.restore(link.id)} onEnd={() => links.forget(link.id)} />
        {:else}
          <span class="avatar"><Icon icon={link.has_password ? KeyRound : Link} small /></span>
          <div><strong>{name}</strong><span class="muted">{aboutLink({ ...link, download: link.download && allowsDownload })}</span></div>
          <span class="buttons">
            <CopyButton value={link.url} label={m.sharing_copy_named({ name })} />
            <button class="button" type="button" aria-label={m.sharing_end({ name })} onclick={() => void ending.run(() => links.end(link.id))}>
              {m.sharing_end_short()}
            </button>
          </span>
        {/if}
      </li>
    {/each}
  </ul>
{/if}
{#if ending.error}<Notice error={ending.error} />{/if}
{#if mayAdd}<AddGuestLink {links} {allowsDownload} isOpen={isHomeOpen || protectsNothing} onAdd={showNewest} />{/if}

<style>
  ul {
    margin: 0 calc(-1 * var(--space-2));
  }

  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-3);
    min-height: 3.5rem;
    padding: var(--space-2);
    border-radius: var(--radius-m);
  }

  /* A new link, which is in the clipboard, too. */
  .newest {
    background: var(--accent-soft);
  }

  .newest .avatar {
    background: var(--surface-raised);
  }

  li > div {
    flex: 1 1 9rem;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .buttons {
    display: flex;
    gap: var(--space-2);
    margin-left: auto;
  }

  li :global(.toast) {
    flex: 1;
    padding: 0;
    background: none;
    box-shadow: none;
    animation: none;
  }

  li :global(.toast > span) {
    flex: 1;
  }

  strong {
    display: block;
    font-weight: 600;
  }

  .muted {
    font-size: var(--text-s);
  }
</style>
