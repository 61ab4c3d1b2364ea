<script lang="ts">
  import { m } from '../paraglide/messages';
  import { site } from '../site/site.svelte';
  import SiteMark from '../site/SiteMark.svelte';

  const { name, logo } = $derived(site.current);
</script>

<a class="brand" href="/" aria-label={m.shell_brand({ name })}><SiteMark {name} {logo} /></a>
