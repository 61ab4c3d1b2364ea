<script lang="ts">
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import Gate from '../shell/Gate.svelte';
  import { pageTitle } from '../site/site.svelte';
  import Overview from './Overview.svelte';
</script>

<svelte:head><title>{pageTitle(m.machines_title())}</title></svelte:head>

<Gate allowed={session.isAdmin}>
  <Overview />
</Gate>
