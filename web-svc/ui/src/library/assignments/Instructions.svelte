<script lang="ts">
  import Clamp from '../../components/Clamp.svelte';
  import { splitDescription } from '../../video/details/description-parts';

  const { text, lines }: { text: string; lines: number } = $props();
</script>

<div class="prose">
  <Clamp {lines}>
    <!-- Line breaks in the markup would appear in the text. -->
    <!-- prettier-ignore -->
    <p>{#each splitDescription(text, null) as part, i (i)}{#if part.url}<a href={part.url} target="_blank" rel="noopener nofollow ugc">{part.text}</a>{:else}{part.text}{/if}{/each}</p>
  </Clamp>
</div>

<style>
  p {
    white-space: pre-wrap;
  }
</style>
