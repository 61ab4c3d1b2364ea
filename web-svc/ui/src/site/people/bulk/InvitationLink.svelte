<script lang="ts">
  import { describeMail, isUnsent, listInvitations, MAIL_CHECK_MS, type Invitation } from '../../../api/accounts/invitations';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import QrCode from '../../../components/QrCode.svelte';
  import { formatDate } from '../../../utilities/format';
  import { repeat } from '../../../utilities/repeat';
  import { m } from '../../../paraglide/messages';

  interface Props {
    invitation: Invitation;
    isCopied?: boolean;
  }
  const { invitation, isCopied = false }: Props = $props();

  const date = $derived(formatDate(invitation.expires_at));
  const count = $derived(invitation.uses_max - invitation.uses);
  let latest = $derived(invitation);
  const awaitsMail = $derived(isUnsent(latest));

  $effect(() => (awaitsMail ? repeat(() => MAIL_CHECK_MS, checkMail) : undefined));

  async function checkMail(): Promise<void> {
    latest = (await listInvitations()).find(({ id }) => id === invitation.id) ?? latest;
  }
</script>

<p role="status">
  {#if isCopied}<strong>{m.people_invitation_copied()}.</strong>{/if}
  {describeMail(latest)}
  {count > 1 ? m.people_invited_many({ count, date }) : m.people_invited({ date })}
</p>
<QrCode text={invitation.url} --qr-code-width="min(22rem, 40dvh)" />
<CopyField label={m.people_invitation()} action={m.people_copy_invitation()} value={invitation.url} />
