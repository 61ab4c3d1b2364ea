<script lang="ts">
  import { Lock, VideoOff } from 'lucide';
  import { session } from '../../api/session.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
</script>

<!-- The server does not tell strangers whether a video exists. -->
<EmptyState title={session.signedOut ? m.watch_gone_signed_out() : m.watch_gone()} icon={session.signedOut ? Lock : VideoOff}>
  <p>{session.signedOut ? m.watch_gone_sign_in() : m.watch_gone_hint()}</p>
  {#if session.signedOut}<a class="button primary" href={loginPath(navigation.path)}>{m.shell_sign_in()}</a>{/if}
  <a class={['button', { primary: !session.signedOut }]} href="/">{m.shell_go_home()}</a>
  {#if session.mayUpload}<a href="/trash">{m.watch_gone_trash()}</a>{/if}
</EmptyState>
