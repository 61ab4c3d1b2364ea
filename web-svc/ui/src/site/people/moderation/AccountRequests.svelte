<!-- The requests of visitors for an account. An approved one becomes an invitation. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { approveRequest, declineRequest, listAccountRequests, type AccountRequest } from '../../../api/site/taking-part';
  import { site } from '../../../components/branding/site.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import { formatAgo } from '../../../utilities/format';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';

  /** So many requests may be a flood. */
  const MANY = 5;

  const attempt = new Attempt();
  let requests: AccountRequest[] | undefined = $state.raw();
  /** The invitations that the administrator has to send, because the site sends no mail. */
  let unsent: { email: string; url: string }[] = $state.raw([]);

  onMount(() => attempt.load(load));

  async function load(): Promise<void> {
    requests = await listAccountRequests();
  }

  async function approve({ id, email }: AccountRequest): Promise<void> {
    const invitation = await approveRequest(id);
    if (invitation.email) toaster.show(m.moderation_invited({ email }));
    else unsent = [...unsent, { email, url: invitation.url }];
  }

  /** Another administrator may have been quicker, so the list also loads after an error. */
  function answer(request: () => Promise<void>): void {
    void attempt.run(() => request().finally(load));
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
    {#each unsent as { email, url } (url)}
      <li class="panel">
        <CopyField label={m.moderation_send_link({ email })} value={url} />
        <div><a class="button" href={mailTo(email, url)}>{m.moderation_write_mail()}</a></div>
      </li>
    {/each}
    {#each requests ?? [] as request (request.id)}
      <li class="panel">
        <p><strong dir="auto">{request.name}</strong> <span class="muted">{request.email} · {formatAgo(request.created_at)}</span></p>
        {#if request.message}<blockquote dir="auto">{request.message}</blockquote>{/if}
        <div class="chips">
          <button class="button primary" type="button" disabled={attempt.busy} onclick={() => answer(() => approve(request))}>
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
</section>
