<script lang="ts">
  import { launch } from '../../utilities/routing/launch';
  import { m } from '../../paraglide/messages';
  import { site } from './site.svelte';
</script>

{#if site.current.legal_url}<a class="legal" href={site.current.legal_url} target={launch.token && '_blank'}>{m.shell_legal()}</a>{/if}

<style>
  a {
    display: inline-block;
    padding: var(--space-1) var(--space-2);
    border-radius: var(--radius-s);
    color: var(--text-muted);
    font-size: var(--text-xs);
  }
</style>
