<!-- Follows a channel or a collection. It leads visitors to the sign-in page. -->
<script module lang="ts">
  /** The page on which a visitor has chosen Follow. They follow when they return to it from the sign-in. */
  let chosenOn: string | null = null;
</script>

<script lang="ts">
  import { Bell, BellRing } from 'lucide';
  import { untrack } from 'svelte';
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

  $effect(() => {
    if (!session.user) return;
    if (chosenOn === navigation.path) untrack(() => void change(true));
    chosenOn = null;
  });

  async function change(follows: boolean): Promise<void> {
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
  <button class="button" type="button" onclick={() => void change(!isFollowed)}>
    <Icon icon={isFollowed ? BellRing : Bell} />{isFollowed ? m.channels_following() : m.channels_follow()}
  </button>
{:else if session.signedOut}
  <a class="button" href={loginPath(navigation.path)} onclick={() => (chosenOn = navigation.path)}>
    <Icon icon={Bell} />{m.channels_follow()}
  </a>
{/if}
