<script lang="ts">
  import { QrCode as QrIcon } from 'lucide';
  import type { Collection, HandInLink } from '../../api/collections';
  import CopyField from '../../components/CopyField.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/Notice.svelte';
  import QrCode from '../../components/QrCode.svelte';
  import { Attempt } from '../../lib/attempt.svelte';
  import { formatMoment, formatQuota } from '../../lib/format';
  import { m } from '../../paraglide/messages';
  import MissingHandIns from './MissingHandIns.svelte';

  interface Props {
    collection: Collection;
    link: HandInLink;
    /** A new link shows its QR code at once. */
    isNew: boolean;
    onEnd(): Promise<void>;
  }
  const { collection, link, isNew, onEnd }: Props = $props();

  const ending = new Attempt();
  let showsCode = $derived(isNew);
  let showsMissing = $state(false);
  let isAsking = $state(false);

  const name = $derived(link.name || m.collections_hand_in_link());
  const until = $derived.by(() => {
    const date = formatMoment(link.expires_at);
    return Date.parse(link.expires_at) > Date.now() ? m.sharing_until({ date }) : m.collections_hand_in_ended({ date });
  });
</script>

<li {@attach (row) => void (isNew && row.scrollIntoView({ block: 'nearest' }))}>
  <CopyField label={name} value={link.url} />
  <div class="chips">
    <span class="muted">
      {formatQuota(link.used_bytes, link.quota_bytes)} · {until}{link.listed ? ` · ${m.collections_hand_in_is_listed()}` : ''}
    </span>
    <button class="button" type="button" aria-expanded={showsMissing} onclick={() => (showsMissing = !showsMissing)}>
      {m.collections_missing()}
    </button>
    <button class="button" type="button" aria-expanded={showsCode} onclick={() => (showsCode = !showsCode)}>
      <Icon icon={QrIcon} />{m.collections_hand_in_qr()}
    </button>
    <button
      class="button"
      type="button"
      aria-label={m.sharing_end({ name })}
      aria-expanded={isAsking}
      onclick={() => (isAsking = !isAsking)}
    >
      {m.sharing_end_short()}
    </button>
  </div>
  {#if isAsking}
    <div class="notice warning" role="alert">
      <div>{m.collections_hand_in_end()}</div>
      <button class="button" type="button" disabled={ending.busy} onclick={() => void ending.run(onEnd)}>
        {m.collections_hand_in_end_now()}
      </button>
    </div>
  {/if}
  {#if ending.error}<Notice error={ending.error} />{/if}
  {#if showsMissing}<MissingHandIns {collection} linkId={link.id} />{/if}
  {#if showsCode}<QrCode text={link.url} />{/if}
</li>

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
  }

  .muted {
    flex: 1 1 16rem;
    font-size: var(--text-s);
  }
</style>
