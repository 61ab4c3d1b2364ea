<script lang="ts">
  import { Film, ShieldCheck, Upload } from 'lucide';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
</script>

{#if session.needsSetup && !session.open}
  <EmptyState title={m.home_no_administrator()} icon={ShieldCheck} level={2}>
    <p>{m.home_no_administrator_hint()}</p>
  </EmptyState>
{:else}
  <EmptyState title={session.signedOut ? m.home_none_public() : m.home_empty()} icon={Film} level={2}>
    {#if session.mayUpload}
      <p>{m.home_empty_upload()}</p>
      <a class="button primary" href="/upload"><Icon icon={Upload} />{m.home_upload_first()}</a>
      <a class="button" href="/help">{m.shell_help()}</a>
    {:else if session.signedOut}
      <p>{m.home_empty_signed_out()}</p>
      <a class="button primary" href={loginPath()}>{m.shell_sign_in()}</a>
    {:else}
      <p>{m.home_empty_hint()}</p>
    {/if}
  </EmptyState>
{/if}
