<script lang="ts">
  import { Pencil, Trash2 } from 'lucide';
  import { removePlatform, type Platform } from '../../../api/site/lti';
  import Dialog from '../../../components/Dialog.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import PlatformForm from './PlatformForm.svelte';

  const { platform, onChange }: { platform: Platform; onChange(): Promise<void> } = $props();
  const titleId = $props.id();

  const removing = new Attempt();
  let editing = $state(false);
  let asking = $state(false);

  const facts = $derived([
    [m.lti_issuer(), platform.issuer],
    [m.lti_client_id(), platform.client_id],
    [m.lti_deployments(), platform.deployment_ids.join(', ') || m.lti_no_deployments()],
    [m.lti_frame_origins(), platform.frame_origins.join(', ') || platform.issuer],
    [m.lti_reach(), platform.counts_as_accounts ? m.lti_reach_accounts() : m.lti_reach_courses()],
  ]);
</script>

<section class="panel" aria-labelledby={titleId}>
  <h2 id={titleId}>{platform.name}</h2>
  <dl>
    {#each facts as [name, value] (name)}
      <dt class="muted">{name}</dt>
      <dd>{value}</dd>
    {/each}
  </dl>
  <div class="chips">
    <button class="button" type="button" onclick={() => (editing = true)}><Icon icon={Pencil} />{m.home_edit()}</button>
    <button class="button" type="button" onclick={() => (asking = true)}><Icon icon={Trash2} />{m.lti_remove()}</button>
  </div>
</section>

<Dialog title={platform.name} bind:open={editing}>
  {#if editing}<PlatformForm {platform} onSave={onChange} onDone={() => (editing = false)} />{/if}
</Dialog>
<Dialog title={m.lti_remove_title({ name: platform.name })} bind:open={asking}>
  <p>{m.lti_remove_hint()}</p>
  {#if removing.error}<Notice error={removing.error} />{/if}
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (asking = false)}>{m.shell_cancel()}</button>
    <button
      class="button danger"
      type="button"
      disabled={removing.busy}
      onclick={() => void removing.run(() => removePlatform(platform.id).then(onChange))}
    >
      {m.lti_remove()}
    </button>
  {/snippet}
</Dialog>

<style>
  dl {
    display: grid;
    gap: 0 var(--space-4);
    overflow-wrap: anywhere;
  }

  dd:not(:last-child) {
    margin-bottom: var(--space-2);
  }

  @container sheet (min-width: 36rem) {
    dl {
      grid-template-columns: 17rem minmax(0, 1fr);
    }
  }
</style>
