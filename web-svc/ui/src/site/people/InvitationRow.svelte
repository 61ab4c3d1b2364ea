<script lang="ts">
  import { Copy, EllipsisVertical, Mail, QrCode, X } from 'lucide';
  import { roleName } from '../../api/accounts/accounts';
  import { describeMail, type Invitation } from '../../api/accounts/invitations';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import { copyText } from '../../utilities/clipboard';
  import { formatAgo, formatDate } from '../../utilities/format';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    invitation: Invitation;
    onShow(): void;
    onWithdraw(): void;
  }
  const { invitation, onShow, onWithdraw }: Props = $props();

  const entries: MenuEntry[] = $derived([
    { label: m.people_copy_invitation(), icon: Copy, onSelect: () => void copy() },
    { label: m.people_show_qr_code(), icon: QrCode, onSelect: onShow },
    { label: m.people_withdraw(), icon: X, onSelect: onWithdraw },
  ]);

  async function copy(): Promise<void> {
    toaster.show((await copyText(invitation.url)) ? m.people_invitation_copied() : m.shell_copy_failed());
  }
</script>

<tr>
  <td class="pick"></td>
  <td>
    <div class="who">
      <span class="avatar"><Icon icon={Mail} small /></span>
      <div>
        <strong>{[m.people_invitation(), invitation.requester?.name].filter(Boolean).join(' · ')}</strong>
        <p class="muted">{describeMail(invitation) || invitation.requester?.email}</p>
        <span class="muted phone">{[roleName(invitation.role), ...invitation.groups].join(' · ')}</span>
        <span class="muted">
          {#if invitation.uses_max > 1}
            {m.people_invitation_uses({ uses: invitation.uses, count: invitation.uses_max, date: formatDate(invitation.expires_at) })}
          {:else}
            {m.people_invitation_until({ ago: formatAgo(invitation.created_at), date: formatDate(invitation.expires_at) })}
          {/if}
        </span>
      </div>
    </div>
  </td>
  <td class="role">{roleName(invitation.role)}</td>
  <td class="groups">
    <div class="chips">{#each invitation.groups as group (group)}<span class="badge">{group}</span>{/each}</div>
  </td>
  <td class="space"></td>
  <td><Menu label={m.shell_more_about({ title: m.people_invitation() })} {entries}><Icon icon={EllipsisVertical} /></Menu></td>
</tr>

<style>
  .who {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    overflow-wrap: anywhere;
  }

  .avatar {
    width: 2.25rem;
    height: 2.25rem;
    background: var(--fill);
    color: var(--text-muted);
  }

  strong {
    display: block;
    font-weight: 600;
  }

  .muted {
    font-size: var(--text-s);
  }

  .phone {
    display: block;
  }

  .chips {
    gap: 0.25rem;
  }

  @media (min-width: 40rem) {
    .phone {
      display: none;
    }
  }
</style>
