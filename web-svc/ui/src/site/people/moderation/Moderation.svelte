<script lang="ts">
  import { session } from '../../../api/session.svelte';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import Gate from '../../../components/feedback/Gate.svelte';
  import { m } from '../../../paraglide/messages';
  import AccountRequests from './AccountRequests.svelte';
  import Reports from './Reports.svelte';
</script>

<svelte:head><title>{pageTitle(m.moderation_title())}</title></svelte:head>

<Gate allowed={session.isAdmin} needsAccounts>
  <div class="section-head"><h1>{m.moderation_title()}</h1></div>
  <div class="lists">
    <Reports />
    <AccountRequests />
  </div>
</Gate>

<style>
  .lists,
  .lists :global(:is(section, ul, li)) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
  }

  .lists {
    gap: var(--space-8);
    max-width: 48rem;
    overflow-wrap: anywhere;
  }

  .lists :global(blockquote) {
    margin: 0;
    padding-left: var(--space-3);
    border-left: 3px solid var(--line);
    white-space: pre-wrap;
  }
</style>
