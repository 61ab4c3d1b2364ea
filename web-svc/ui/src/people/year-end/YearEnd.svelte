<script lang="ts">
  import { session } from '../../lib/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../shell/Gate.svelte';
  import { pageTitle } from '../../site/site.svelte';
  import YearSteps from './YearSteps.svelte';
</script>

<svelte:head><title>{pageTitle(m.year_title())}</title></svelte:head>

<Gate allowed={session.isAdmin} needsAccounts>
  <YearSteps />
</Gate>
