<script lang="ts">
  import type { User } from '../../api/accounts/accounts';
  import type { MailNotices } from '../../api/accounts/mail';
  import { changeUsers } from '../../api/accounts/people';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import NoticesField from './NoticesField.svelte';

  interface Props {
    people: User[];
    onChange(people: User[]): void;
    onDone(): void;
  }
  const { people, onChange, onDone }: Props = $props();

  const attempt = new Attempt();
  let notices: MailNotices = $state('daily');
  const count = $derived(people.filter((person) => !person.email).length);

  async function save(): Promise<void> {
    onChange(await changeUsers({ ids: people.map(({ id }) => id), mail_notices: notices }));
    toaster.show(m.mail_saved());
    onDone();
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(save);
  }
</script>

<form class="form" onsubmit={submit}>
  <NoticesField bind:value={notices} />
  <p class="muted">{m.mail_keep_choice()}</p>
  {#if count > 0}<p class="notice warning">{m.mail_without_address({ count })}</p>{/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="form-buttons">
    <button class="button" type="button" onclick={onDone}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_save()}</button>
  </div>
</form>
