<script lang="ts">
  import { School } from 'lucide';
  import { onMount } from 'svelte';
  import EmptyState from '../../../components/feedback/EmptyState.svelte';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import Gate from '../../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import LedGroup from './LedGroup.svelte';

  let chosen = $state('');
  const group = $derived(session.leads.includes(chosen) ? chosen : session.leads[0]);

  // An administrator may have renamed a group since the sign-in.
  onMount(() => void session.load());
</script>

<svelte:head><title>{pageTitle(m.people_classes())}</title></svelte:head>

<Gate allowed={session.mayUpload} needsAccounts>
  <div class="section-head">
    <h1>{m.people_classes()}</h1>
    {#if session.leads.length > 1}
      <select class="input" aria-label={m.people_group()} value={group} onchange={(event) => (chosen = event.currentTarget.value)}>
        {#each session.leads as name (name)}<option value={name}>{name}</option>{/each}
      </select>
    {/if}
  </div>
  {#if group}
    {#key group}<LedGroup {group} />{/key}
  {:else}
    <EmptyState title={m.people_no_classes()} icon={School} level={2}><p>{m.people_no_classes_hint()}</p></EmptyState>
  {/if}
</Gate>

<style>
  select {
    width: auto;
    max-width: 50%;
  }
</style>
