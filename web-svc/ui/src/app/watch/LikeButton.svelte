<!-- The likes of a video. It leads visitors to the sign-in page. -->
<script lang="ts">
  import { ThumbsUp } from 'lucide';
  import { onMount } from 'svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { getLikes, setLike, type Likes } from '../../api/site/taking-part';
  import Icon from '../../components/Icon.svelte';
  import { formatNumber } from '../../utilities/format';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';

  const { id }: { id: string } = $props();

  const attempt = new Attempt();
  let likes: Likes = $state.raw({ count: 0, liked: false });

  // Without the number, the button still works.
  onMount(() => attempt.load(async () => void (likes = await getLikes(id))));

  async function toggle(): Promise<void> {
    if (attempt.busy) return;
    await attempt.run(async () => void (likes = await setLike(id, !likes.liked)));
    if (attempt.error) toaster.show(attempt.error.why ?? attempt.error.what);
  }
</script>

{#snippet content()}
  <Icon icon={ThumbsUp} />
  <span>
    {m.moderation_like()}{#if likes.count > 0}&nbsp;<span class="number">{formatNumber(likes.count)}</span>{/if}
  </span>
{/snippet}

{#if session.hasAccount}
  <button class="button" type="button" aria-pressed={likes.liked} onclick={() => void toggle()}>{@render content()}</button>
{:else if session.signedOut}
  <a class="button" href={loginPath(navigation.path)}>{@render content()}</a>
{/if}

<style>
  [aria-pressed='true'] :global(.icon) {
    fill: currentcolor;
  }
</style>
