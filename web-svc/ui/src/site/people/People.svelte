<script lang="ts">
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import PeopleTable from './PeopleTable.svelte';
</script>

<svelte:head><title>{pageTitle(m.shell_people())}</title></svelte:head>

<Gate allowed={session.isAdmin} needsAccounts>
  <PeopleTable />
</Gate>
