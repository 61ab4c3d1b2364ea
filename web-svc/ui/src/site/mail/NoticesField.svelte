<script lang="ts">
  import type { MailNotices } from '../../api/accounts/mail';
  import { m } from '../../paraglide/messages';

  interface Props {
    value: MailNotices;
  }
  let { value = $bindable() }: Props = $props();
</script>

<label class="field">
  {m.mail_notices()}
  <select class="input" bind:value>
    <option value="at-once">{m.mail_at_once()}</option>
    <option value="daily">{m.mail_daily()}</option>
    <option value="never">{m.mail_never()}</option>
  </select>
</label>
