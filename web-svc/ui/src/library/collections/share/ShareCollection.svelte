<script lang="ts">
  import { knownCollections } from '../../../api/known-records';
  import { changeCollection, getCollection, type Collection } from '../../../api/library/collections';
  import { collectionEmbedCode, isOpenToAll, linkRequests } from '../../../api/library/share-urls';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Dialog from '../../../components/Dialog.svelte';
  import { collectionPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import { AudienceChanges } from '../../sharing/audience-changes.svelte';
  import EmbedCode from '../../sharing/EmbedCode.svelte';
  import GuestLinks from '../../sharing/GuestLinks.svelte';
  import { ShareLinks } from '../../sharing/share-links.svelte';
  import { whoCanOpen } from '../../sharing/share-video';
  import ShareFoot from '../../sharing/ShareFoot.svelte';
  import ShareWays from '../../sharing/ShareWays.svelte';
  import ViewerWays from '../../sharing/ViewerWays.svelte';
  import VideoNames from '../loans/VideoNames.svelte';
  import Editors from './Editors.svelte';
  import WiderVideos from './WiderVideos.svelte';

  interface Props {
    collection: Collection;
    onChange(collection: Collection): void;
    onClose(): void;
  }
  const { collection, onChange, onClose }: Props = $props();

  // The last change is saved after the dialog has gone, and its props with it.
  // svelte-ignore state_referenced_locally
  const [id, report] = [collection.id, onChange];
  // svelte-ignore state_referenced_locally
  const changes = new AudienceChanges(collection, async (choice) => report(await changeCollection(id, choice)));
  const refresh = async (): Promise<void> => report(await getCollection(id));
  const links = new ShareLinks(linkRequests('collections', id), refresh);
  let open = $state(true);
  let tab = $state('people');

  const isOpen = $derived(isOpenToAll(collection.visibility));
  const foreign = $derived(collection.foreign_loans ?? []);

  $effect(() => knownCollections.follow((changed) => changed.id === id && changes.follow(changed)));

  $effect(() => {
    if (!open) onClose();
  });
</script>

<Dialog title={m.sharing_title({ title: collection.title })} footer={tab === 'people' ? foot : done} bind:open>
  {#if collection.can_manage}
    {#if foreign.length > 0}
      <div class="notice warning">
        <div>
          <strong>{m.loans_foreign()}</strong>
          <p>{m.loans_foreign_hint()}</p>
          <VideoNames videos={foreign} />
        </div>
      </div>
    {/if}
    <ShareWays {changes} owner={collection.owner} {guests} {embed} editors={session.open ? undefined : editors} bind:tab />
  {:else if isOpen}
    <ViewerWays {embed} bind:tab />
  {/if}
</Dialog>

{#snippet guests()}
  <GuestLinks {links} {changes} allowsDownload mayAdd={foreign.length === 0} openText={m.sharing_links_open_collection()} />
{/snippet}

{#snippet embed()}
  {#if isOpen || foreign.length === 0}
    <EmbedCode
      {isOpen}
      {links}
      hint={m.sharing_embed_collection_hint()}
      closedHint={m.sharing_embed_collection_closed()}
      codeFor={(token) => collectionEmbedCode(location.origin, collection, token)}
    />
  {:else}
    <p class="muted">{m.loans_foreign_embed()}</p>
  {/if}
  {#if collection.feed}<CopyField label={m.sharing_feed()} value={location.origin + collection.feed} />{/if}
{/snippet}

{#snippet editors()}<Editors {collection} {onChange} />{/snippet}

{#snippet foot()}
  {#if collection.can_manage}<WiderVideos {collection} onChange={refresh} />{/if}
  <ShareFoot
    title={collection.title}
    pathAt={() => collectionPath(id)}
    note={whoCanOpen(collection)}
    showsLink={!collection.can_manage}
    onDone={() => (open = false)}
  />
{/snippet}

{#snippet done()}
  <button class="button primary" type="button" onclick={() => (open = false)}>{m.shell_done()}</button>
{/snippet}
