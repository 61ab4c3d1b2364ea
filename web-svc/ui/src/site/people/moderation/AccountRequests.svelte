<!-- The requests of visitors for an account. An approved one becomes an invitation. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { describeMail, isUnsent, listInvitations, MAIL_CHECK_MS, type Invitation } from '../../../api/accounts/invitations';
  import { Attempt } from '../../../api/attempt.svelte';
  import { approveRequest, declineRequest, listAccountRequests, type AccountRequest } from '../../../api/site/taking-part';
  import { site } from '../../../components/branding/site.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import { formatAgo } from '../../../utilities/format';
  import { repeat } from '../../../utilities/repeat';
  import { m } from '../../../paraglide/messages';

  /** So many requests may be a flood. */
  const MANY = 5;

  const attempt = new Attempt();
  let requests: AccountRequest[] | undefined = $state.raw();
  let invitations: Invitation[] = $state.raw([]);
  const approved = $derived(invitations.filter(({ requester }) => requester));
  const awaitsMail = $derived(approved.some(isUnsent));

  onMount(() => attempt.load(load));
  $effect(() => (awaitsMail ? repeat(() => MAIL_CHECK_MS, load) : undefined));

  async function load(): Promise<void> {
    [requests, invitations] = await Promise.all([listAccountRequests(), listInvitations()]);
  }

  /** Another administrator may have been quicker, so the list also loads after an error. */
  function answer(request: () => Promise<unknown>): void {
    void attempt.run(async () => void (await request().finally(load)));
  }

  /** Declines only the requests that are shown. */
  async function declineAll(shown: AccountRequest[]): Promise<void> {
    for (const { id } of shown) await declineRequest(id);
  }

  function mailTo(email: string, url: string): string {
    const address = email.split('@').map(encodeURIComponent).join('@');
    return `mailto:${address}?subject=${encodeURIComponent(site.current.name)}&body=${encodeURIComponent(url)}`;
  }
</script>

<section>
  <h2>{m.moderation_requests()}</h2>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  {#if requests}<p class="muted">{requests.length > 0 ? m.moderation_requests_hint() : m.moderation_no_requests()}</p>{/if}
  <ul>
    {#each requests ?? [] as request (request.id)}
      <li class="panel">
        <p><strong dir="auto">{request.name}</strong> <span class="muted">{request.email} · {formatAgo(request.created_at)}</span></p>
        {#if request.message}<blockquote dir="auto">{request.message}</blockquote>{/if}
        {#if request.existing_account}<p class="notice warning">{m.moderation_has_account({ name: request.existing_account })}</p>{/if}
        <div class="chips">
          <button class="button primary" type="button" disabled={attempt.busy} onclick={() => answer(() => approveRequest(request.id))}>
            {m.moderation_approve()}
          </button>
          <button class="button" type="button" disabled={attempt.busy} onclick={() => answer(() => declineRequest(request.id))}>
            {m.moderation_decline()}
          </button>
        </div>
      </li>
    {/each}
  </ul>
  {#if requests && requests.length >= MANY}
    {const shown = $derived(requests)}
    <div>
      <button class="button" type="button" disabled={attempt.busy} onclick={() => answer(() => declineAll(shown))}>
        {m.moderation_decline_all()}
      </button>
    </div>
  {/if}
  {#if approved.length > 0}<h3>{m.moderation_approved()}</h3>{/if}
  <ul>
    {#each approved as invitation (invitation.id)}
      {const email = $derived(invitation.requester?.email ?? '')}
      <li class="panel">
        <strong dir="auto">{invitation.requester?.name}</strong>
        {#if invitation.email}
          <p class={{ 'notice danger': invitation.mail_state === 'failed' }} role="status">{describeMail(invitation)}</p>
        {/if}
        {#if invitation.mail_state !== 'sent'}
          <CopyField label={m.moderation_send_link({ email })} value={invitation.url} />
          <div><a class="button" href={mailTo(email, invitation.url)}>{m.moderation_write_mail()}</a></div>
        {/if}
      </li>
    {/each}
  </ul>
</section>
