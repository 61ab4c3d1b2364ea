<script lang="ts">
  import { changeUser, NAME_CHARS_MAX, type User } from '../../api/accounts/accounts';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    user: User;
  }
  const { user }: Props = $props();

  const attempt = new Attempt();
  // svelte-ignore state_referenced_locally
  let name = $state(user.display_name);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const isSaved = await attempt.run(async () => {
      await changeUser(user.id, { display_name: name.trim() });
      await session.load();
    });
    if (isSaved) toaster.show(m.account_name_saved());
  }
</script>

<form class="panel" onsubmit={submit}>
  <label class="field">
    {m.account_your_name()}
    <input class="input" autocomplete="name" maxlength={NAME_CHARS_MAX} required bind:value={name} />
    <span class="hint">{m.account_signs_in_as({ name: user.name })}</span>
  </label>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div><button class="button" type="submit" disabled={attempt.busy || !name.trim()}>{m.account_save_name()}</button></div>
</form>
