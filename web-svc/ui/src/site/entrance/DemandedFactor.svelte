<script lang="ts">
  import SetUpFactor from '../second-factor/SetUpFactor.svelte';
  import type { User } from '../../api/accounts/accounts';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Entrance from './Entrance.svelte';
  import picture from './pictures/sea.webp';

  interface Props {
    user: User;
    onDone(): void;
  }
  const { user, onDone }: Props = $props();

  const leaving = new Attempt();
</script>

<Entrance title={m.account_factor_set_up()} {picture}>
  {#if leaving.error}<Notice error={leaving.error} />{/if}
  <SetUpFactor {user} hint={m.account_factor_demanded()} onDone={() => void session.load().then(onDone)}>
    {#snippet cancel()}
      <button class="button" type="button" onclick={() => void leaving.run(() => session.signOut())}>{m.shell_sign_out()}</button>
    {/snippet}
  </SetUpFactor>
</Entrance>
