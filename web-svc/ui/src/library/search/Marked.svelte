<script lang="ts">
  import type { Part } from './marked-words';

  const { parts }: { parts: Part[] } = $props();
</script>

{#each parts as part, i (i)}{#if part.isMatch}<mark>{part.text}</mark>{:else}{part.text}{/if}{/each}
