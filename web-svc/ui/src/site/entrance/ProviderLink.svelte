<script lang="ts">
  import { LogIn } from 'lucide';
  import Icon from '../../components/Icon.svelte';
  import { providerPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    /** The page to return to. */
    next: string;
    /** The token of an invitation that the new account uses. */
    invitation?: string;
  }
  const { next, invitation }: Props = $props();
</script>

{#if session.provider}
  <p class="muted">{m.account_or()}</p>
  <a class="button" href={providerPath(next, invitation)}><Icon icon={LogIn} />{m.account_provider({ name: session.provider })}</a>
{/if}

<style>
  p {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    font-size: var(--text-s);
  }

  p::before,
  p::after {
    flex: 1;
    border-top: 1px solid var(--line);
    content: '';
  }
</style>
