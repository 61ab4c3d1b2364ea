<script lang="ts">
  import type { MissingPerson } from '../../../api/library/collections';

  const { people, label }: { people: MissingPerson[]; label: string } = $props();
</script>

<ul aria-label={label}>
  {#each people as person (person.name)}<li>{person.display_name} <span class="muted">{person.name}</span></li>{/each}
</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(13rem, 1fr));
    gap: var(--space-1) var(--space-4);
    overflow-wrap: anywhere;
  }
</style>
