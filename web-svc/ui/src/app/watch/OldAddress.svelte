<script lang="ts">
  import { onMount } from 'svelte';
  import { session } from '../../api/session.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { m } from '../../paraglide/messages';
  import NoVideo from './NoVideo.svelte';

  let isMissing = $state(false);

  /** The server redirects those who may find the video. After signing in, the page has to ask it again. */
  async function follow(signal: AbortSignal): Promise<void> {
    const answer = await fetch(navigation.path, { method: 'HEAD', signal }).catch(() => null);
    if (!answer?.redirected) {
      isMissing = true;
      return;
    }
    const { pathname, search } = new URL(answer.url);
    navigation.replace(pathname + search + location.hash);
  }

  onMount(() => {
    const request = new AbortController();
    void follow(request.signal);
    return () => request.abort();
  });
</script>

<svelte:head>
  <title>{pageTitle(session.signedOut ? m.watch_gone_signed_out() : m.watch_gone())}</title>
</svelte:head>

{#if isMissing}<NoVideo />{/if}
