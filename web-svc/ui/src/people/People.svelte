<script lang="ts">
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import Gate from '../shell/Gate.svelte';
  import { pageTitle } from '../site/site.svelte';
  import PeopleTable from './PeopleTable.svelte';
</script>

<svelte:head><title>{pageTitle(m.shell_people())}</title></svelte:head>

<Gate allowed={session.isAdmin} needsAccounts>
  <PeopleTable />
</Gate>
