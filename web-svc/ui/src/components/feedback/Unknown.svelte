<script lang="ts">
  import { Compass } from 'lucide';
  import EmptyState from './EmptyState.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../branding/site.svelte';
</script>

<svelte:head><title>{pageTitle(m.shell_unknown())}</title></svelte:head>

<EmptyState title={m.shell_unknown()} icon={Compass}>
  <p>{m.shell_unknown_hint()}</p>
  <a class="button primary" href="/">{m.shell_go_home()}</a>
</EmptyState>
