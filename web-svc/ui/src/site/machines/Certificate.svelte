<script lang="ts">
  import { api, bodyOf } from '../../api/operations';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import type { Health } from './health.svelte';
  import { formatMoment } from './verdict-texts';

  const { certificate }: { certificate: NonNullable<Health['certificate']> } = $props();

  const SOURCES: Record<string, (() => string) | undefined> = {
    acme: m.machines_certificate_acme,
    local: m.machines_certificate_local,
    files: m.machines_certificate_files,
  };
  const { name, source, expires_at, problem, authority_fingerprint } = $derived(certificate);
  const attempt = new Attempt();

  async function order(): Promise<void> {
    await bodyOf(api.POST('/api/v1/admin/certificate/renew'));
    toaster.show(m.machines_certificate_ordering());
  }
</script>

<section>
  <div class="section-head">
    <h2>{m.machines_certificate({ name })}</h2>
    {#if source === 'acme' && problem}
      <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(order)}>
        {m.machines_certificate_order()}
      </button>
    {/if}
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="facts">
    <strong>{expires_at ? m.machines_certificate_until({ time: formatMoment(expires_at) }) : m.machines_certificate_none()}</strong>
    <span class="muted">{SOURCES[source]?.()}</span>
    {#if problem}<span class="problem" lang="en">{problem}</span>{/if}
    {#if authority_fingerprint}
      <span class="muted">{m.machines_certificate_fingerprint()} <code>{authority_fingerprint}</code></span>
      <a href="/trust" target="_blank">{m.machines_certificate_trust()}</a>
    {/if}
  </div>
</section>

<style>
  .facts {
    display: grid;
    gap: var(--space-1);
    padding: var(--space-3) 0;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  strong {
    font-weight: 600;
  }

  span {
    font-size: var(--text-s);
  }

  .problem {
    color: var(--warning);
  }
</style>
