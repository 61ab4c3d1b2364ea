<script lang="ts">
  import type { StudioFilters } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import OwnVideoList from './OwnVideoList.svelte';

  const { q, tag, state, visibility, captions, sort }: StudioFilters = $props();
</script>

<svelte:head><title>{pageTitle(m.shell_studio())}</title></svelte:head>

<Gate allowed={session.mayUpload}>
  <OwnVideoList filters={{ q, tag, state, visibility, captions, sort }} />
</Gate>
