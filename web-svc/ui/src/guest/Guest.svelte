<script lang="ts">
  import { Download, Link2Off, RotateCw } from 'lucide';
  import { onMount } from 'svelte';
  import { isPlayable } from '../api/video';
  import Clamp from '../components/Clamp.svelte';
  import EmptyState from '../components/EmptyState.svelte';
  import Icon from '../components/Icon.svelte';
  import Notice from '../components/Notice.svelte';
  import { formatDate } from '../lib/format';
  import { followRenewed } from '../lib/navigation.svelte';
  import { loginPath } from '../lib/route';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import LazyPlayer from '../player/LazyPlayer.svelte';
  import { PlayerState } from '../player/player-state.svelte';
  import { pageTitle, site } from '../site/site.svelte';
  import Description from '../watch/Description.svelte';
  import Pending from '../watch/Pending.svelte';
  import Progress from '../watch/Progress.svelte';
  import { GuestVideo } from './guest-video.svelte';
  import LinkPassword from './LinkPassword.svelte';

  interface Props {
    token: string;
    start_s: number;
  }
  const { token, start_s }: Props = $props();

  // The page is made anew for every token (see App.svelte).
  // svelte-ignore state_referenced_locally
  const guest = new GuestVideo(token);
  const player = new PlayerState();
  const video = $derived(guest.video);

  onMount(() => {
    void guest.load();
    return () => guest.close();
  });
</script>

<svelte:head>
  <title>{video ? pageTitle(video.title || m.shell_untitled()) : site.current.name}</title>
  <meta name="robots" content="noindex" />
</svelte:head>

{#if guest.ended}
  <EmptyState title={m.guest_ended()} icon={Link2Off}>
    <p>{session.signedOut ? m.guest_ended_signed_out() : m.guest_ended_hint()}</p>
    {#if session.signedOut}
      <a class="button primary" href={loginPath()}>{m.shell_sign_in()}</a>
    {:else}
      <a class="button primary" href="/">{m.shell_go_home()}</a>
    {/if}
  </EmptyState>
{:else if guest.locked}
  <LinkPassword {guest} />
{:else if guest.error}
  <Notice error={guest.error}>
    <button class="button" type="button" onclick={() => void guest.load()}><Icon icon={RotateCw} />{m.shell_try_again()}</button>
  </Notice>
{:else}
  <div class="guest">
    {#if !video}
      <div class="ghost" role="status"><span class="visually-hidden">{m.guest_loading()}</span></div>
    {:else if isPlayable(video) && video.playback}
      <LazyPlayer {video} playback={video.playback} {start_s} {player} onMissing={() => guest.renew()} />
    {:else}
      <Pending {video} onRetry={() => guest.load()} />
    {/if}
    {#if video}
      <div class="about">
        <div>
          <Clamp lines={3}><h1>{video.title || m.shell_untitled()}</h1></Clamp>
          <p class="muted">
            {video.shared_by ? m.guest_shared_by({ name: video.shared_by }) : m.guest_shared()}
            {#if video.link_expires_at}{m.guest_until({ date: formatDate(video.link_expires_at) })}{/if}
          </p>
          <Progress {video} />
        </div>
        {#if video.download}
          <a class="button" href={video.download} download onclick={(event) => void followRenewed(event, () => guest.renew())}>
            <Icon icon={Download} />{m.guest_download()}
          </a>
        {/if}
      </div>
      {#if video.description}<Description {video} onTime={(time_s) => player.playFrom(time_s)} />{/if}
    {/if}
  </div>
{/if}

<style>
  .guest {
    width: min(75rem, 100%, calc((100dvh - 13rem) * 16 / 9));
    min-width: min(100%, 40rem);
    margin: var(--space-2) auto var(--space-10);
  }

  .ghost {
    border-radius: var(--radius-l);
    background: var(--fill);
    aspect-ratio: 16 / 9;
  }

  .about {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    margin-block: var(--space-4);
  }

  .about > div {
    flex: 1 1 16rem;
    min-width: 0;
  }

  .about :global(.badge) {
    margin-top: var(--space-2);
  }

  @media (max-width: 39.99rem) {
    .guest {
      --player-radius: 0;

      margin-top: 0;
    }

    /* The picture reaches the edges of the screen. */
    .guest > :global(:first-child) {
      width: auto;
      margin-inline: calc(-1 * var(--space-4));
    }

    .about .button {
      flex: 1 0 100%;
    }
  }
</style>
