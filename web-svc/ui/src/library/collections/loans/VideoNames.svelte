<script lang="ts">
  import type { NamedVideo } from '../../../api/library/loans';
  import { m } from '../../../paraglide/messages';

  const { videos }: { videos: NamedVideo[] } = $props();
</script>

<ul>
  {#each videos as { id, title } (id)}<li>{title === null ? m.loans_unknown_video() : title || m.shell_untitled()}</li>{/each}
</ul>

<style>
  ul {
    margin-top: var(--space-1);
    padding-inline-start: var(--space-5);
    list-style: disc;
    overflow-wrap: anywhere;
  }
</style>
