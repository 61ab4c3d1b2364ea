<script lang="ts">
  import { session } from '../../api/session.svelte';
  import MailTest from '../mail/MailTest.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import SettingsForm from './SettingsForm.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { loadSteps } from './next-steps.svelte';
  import NextSteps from './NextSteps.svelte';

  const hasSteps = $derived(session.isAdmin && session.hasAccount);
  $effect(() => {
    if (hasSteps) void loadSteps();
  });
</script>

<svelte:head><title>{pageTitle(m.site_title())}</title></svelte:head>

<Gate allowed={session.isAdmin}>
  <div class="section-head"><h1>{m.site_title()}</h1></div>
  <SettingsForm />
  <MailTest />
  {#if hasSteps}<div class="steps"><NextSteps /></div>{/if}
</Gate>

<style>
  .steps {
    margin-top: var(--space-8);
  }
</style>
