<script lang="ts">
  import { Clock, Layers } from 'lucide';
  import { changeVideo, getVideo } from '../../api/client';
  import { knownVideos } from '../../api/known-records';
  import type { Video } from '../../api/video';
  import { embedCode, isOpenToAll, linkRequests } from '../../api/library/share-urls';
  import VideoLoans from './VideoLoans.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import Icon from '../../components/Icon.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { collectionPath, watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { AudienceChanges } from './audience-changes.svelte';
  import DownloadField, { downloadPatch, downloadsOf, type Downloads } from './DownloadField.svelte';
  import EmbedCode from './EmbedCode.svelte';
  import GuestLinks from './GuestLinks.svelte';
  import { hasEnded, isWithheld, widestVisibility } from '../../video/audience/reach';
  import ShareFoot from './ShareFoot.svelte';
  import { ShareLinks } from './share-links.svelte';
  import { whoCanOpen, type ShareOptions } from './share-video';
  import ShareWays from './ShareWays.svelte';
  import ViewerWays from './ViewerWays.svelte';
  import { whoCanWatch } from '../../video/audience/who-can-watch';

  interface Props extends ShareOptions {
    video: Video;
    onClose(): void;
  }
  const { video, position_s, collection, onChange, onClose }: Props = $props();

  // The dialog is made anew for every video.
  // svelte-ignore state_referenced_locally
  let current = $state.raw(video);
  // svelte-ignore state_referenced_locally
  const changes = new AudienceChanges(video, async (choice) => {
    const saved = await changeVideo(video.id, choice);
    // The last choice is saved after the dialog has gone.
    onChange?.(saved);
  });
  // svelte-ignore state_referenced_locally
  const links = new ShareLinks(linkRequests('videos', video.id), refresh);
  // svelte-ignore state_referenced_locally
  let downloads = $state(downloadsOf(video));
  const savingDownloads = new Attempt();
  const { path } = navigation;
  let open = $state(true);
  let tab = $state('people');

  const isOpen = $derived(isOpenToAll(widestVisibility(current)));
  const isLentToAll = $derived(current.audience?.lent?.some(({ kind }) => kind === 'public' || kind === 'unlisted') ?? false);
  const isHomeOpen = $derived(isLentToAll || (video.home ? isOpenToAll(video.home.visibility) : false));

  $effect(() => {
    // The back button leads to another page.
    if (navigation.path !== path) open = false;
    if (!open) onClose();
  });

  async function refresh(): Promise<void> {
    knownVideos.announce(await getVideo(video.id, undefined, collection));
  }

  async function saveDownloads(chosen: Downloads): Promise<void> {
    const isSaved = await savingDownloads.run(async () => void (await changeVideo(video.id, downloadPatch(chosen))));
    if (!isSaved) downloads = downloadsOf(current);
  }

  $effect(() => knownVideos.follow(show));

  function show(saved: Video): void {
    if (saved.id !== video.id) return;
    current = saved;
    changes.follow(saved);
    downloads = downloadsOf(saved);
    onChange?.(saved);
  }
</script>

<Dialog title={m.sharing_title({ title: current.title || m.shell_untitled() })} footer={tab === 'people' ? foot : done} bind:open>
  {#if video.can_manage}
    <ShareWays {changes} owner={video.owner} home={current.home} {reasons} {more} {guests} {embed} bind:tab />
  {:else if isOpen}
    <ViewerWays {embed} bind:tab />
  {/if}
</Dialog>

{#snippet reasons()}
  {#if video.home || current.loans?.length || isWithheld(video)}
    <div class="notice">
      <Icon icon={isWithheld(video) ? Clock : Layers} />
      <div>
        {#if isWithheld(video)}
          <strong>{hasEnded(video) ? m.ends_withheld() : m.sharing_withheld()}</strong>
        {:else}
          <strong>{video.home?.title ? m.sharing_in_named({ title: video.home.title }) : m.sharing_in_collection()}</strong>
        {/if}
        <p>{m.collections_audience({ who: whoCanWatch(current) })}. {#if video.home}{m.sharing_home_adds()}{/if}</p>
        {#if video.collection && video.home?.shared_with}
          <a href="{collectionPath(video.collection)}?share">{m.sharing_share_collection()}</a>
        {/if}
      </div>
    </div>
  {/if}
{/snippet}

{#snippet more()}<VideoLoans video={current} onChange={refresh} />{/snippet}

{#snippet guests()}<GuestLinks {links} {changes} allowsDownload={current.allow_download} {isHomeOpen} openText={m.sharing_links_open()} />{/snippet}

{#snippet embed()}
  <EmbedCode {isOpen} {links} hint={m.sharing_embed_hint()} closedHint={m.sharing_embed_closed()} codeFor={(token) => embedCode(location.origin, video, token)} />
{/snippet}

{#snippet foot()}
  <!-- In the body, a long list of people would push it out of sight. -->
  {#if video.can_manage}<DownloadField videos={[video]} bind:value={downloads} onChange={(chosen) => void saveDownloads(chosen)} />{/if}
  {#if savingDownloads.error}<Notice error={savingDownloads.error} />{/if}
  <ShareFoot
    title={video.title}
    duration_ms={video.duration_ms}
    pathAt={(start_s) => watchPath(video.id, start_s)}
    {position_s}
    note={whoCanOpen(current)}
    showsLink={!video.can_manage}
    onDone={() => (open = false)}
  />
{/snippet}

<!-- The other ways have links of their own, and that of the foot does not work for everybody. -->
{#snippet done()}<button class="button primary" type="button" onclick={() => (open = false)}>{m.shell_done()}</button>{/snippet}
