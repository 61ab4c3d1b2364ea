<!-- Follows a channel or a collection. It leads visitors to the sign-in page. -->
<script lang="ts">
  import { Bell, BellRing } from 'lucide';
  import { explain } from '../../api/problem';
  import { session } from '../../api/session.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { toaster } from '../../utilities/toast.svelte';

  interface Props {
    name: string;
    isFollowed: boolean;
    onChange: (follows: boolean) => Promise<void>;
  }
  const { name, isFollowed, onChange }: Props = $props();

  async function toggle(): Promise<void> {
    const follows = !isFollowed;
    try {
      await onChange(follows);
      if (follows) toaster.show(m.channels_followed_now({ name }));
    } catch (error) {
      const { what, why } = explain(error);
      toaster.show(why ?? what);
    }
  }
</script>

{#if session.user}
  <button class="button" type="button" onclick={() => void toggle()}>
    <Icon icon={isFollowed ? BellRing : Bell} />{isFollowed ? m.channels_following() : m.channels_follow()}
  </button>
{:else if session.signedOut}
  <a class="button" href={loginPath(navigation.path)}><Icon icon={Bell} />{m.channels_follow()}</a>
{/if}
