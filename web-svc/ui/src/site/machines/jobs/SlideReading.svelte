<script lang="ts">
  import { m } from '../../../paraglide/messages';

  const { slides }: { slides: string } = $props();

  const STATES: Record<string, (() => string) | undefined> = {
    on: m.machines_slides_on,
    off: m.machines_slides_off,
    missing: m.machines_slides_missing,
  };
</script>

<section>
  <div class="section-head"><h2>{m.machines_slides()}</h2></div>
  <p>{STATES[slides]?.() ?? m.machines_unknown()}</p>
</section>

<style>
  p {
    padding: var(--space-3) 0;
    border-top: 1px solid var(--line);
  }
</style>
