<script lang="ts">
  import { MailX } from 'lucide';
  import { onMount } from 'svelte';
  import { getInvitation, isEnded, type InvitationView } from '../../api/accounts/invitations';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';
  import JoinForm from './JoinForm.svelte';

  interface Props {
    token: string;
  }
  const { token }: Props = $props();

  const loading = new Attempt();
  let invitation: InvitationView | null = $state.raw(null);
  let ended = $state(false);

  onMount(load);

  function load(): void {
    void loading.run(async () => {
      try {
        invitation = await getInvitation(token);
      } catch (error) {
        if (!isEnded(error)) throw error;
        ended = true;
      }
    });
  }
</script>

<svelte:head><title>{pageTitle(m.account_invitation())}</title></svelte:head>

{#if ended}
  <EmptyState title={m.account_invitation_ended()} icon={MailX}>
    <p>{m.account_invitation_ended_why()}</p>
    <a class="button primary" href="/">{m.shell_go_home()}</a>
  </EmptyState>
{:else if loading.error}
  <Notice error={loading.error}><TryAgain onLoad={load} /></Notice>
{:else if invitation}
  <JoinForm {token} {invitation} />
{/if}
