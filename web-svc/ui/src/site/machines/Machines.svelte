<script lang="ts">
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import Overview from './Overview.svelte';
</script>

<svelte:head><title>{pageTitle(m.machines_title())}</title></svelte:head>

<Gate allowed={session.isAdmin}>
  <Overview />
</Gate>
