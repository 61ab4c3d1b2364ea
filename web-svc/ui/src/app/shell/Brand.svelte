<script lang="ts">
  import { m } from '../../paraglide/messages';
  import { site } from '../../components/branding/site.svelte';
  import SiteMark from '../../components/branding/SiteMark.svelte';

  const { name, logo, hide_name } = $derived(site.current);
</script>

<a class="brand" href="/" aria-label={m.shell_brand({ name })}><SiteMark {name} {logo} {hide_name} /></a>
