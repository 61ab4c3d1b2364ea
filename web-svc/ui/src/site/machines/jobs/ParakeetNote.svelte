<!-- Credits the speech model Parakeet as its licence demands, or else offers it. -->
<script lang="ts">
  import { m } from '../../../paraglide/messages';

  const { models }: { models: string[] } = $props();

  const WHISPER_MODELS = ['tiny', 'base', 'small'];
  const MODEL = 'Parakeet TDT 0.6B v3';
  const LICENCE = 'CC BY 4.0';
  const LINKS = new Map([
    [MODEL, 'https://huggingface.co/nvidia/parakeet-tdt-0.6b-v3'],
    [LICENCE, 'https://creativecommons.org/licenses/by/4.0/'],
  ]);

  const creditParts = $derived(m.machines_parakeet_credit({ model: `|${MODEL}|`, licence: `|${LICENCE}|` }).split('|'));
</script>

{#if models.includes('parakeet')}
  <p class="muted">
    {#each creditParts as part, i (i)}
      {#if LINKS.has(part)}<a href={LINKS.get(part)} target="_blank" rel="noopener noreferrer">{part}</a>{:else}{part}{/if}
    {/each}
  </p>
{:else if models.some((model) => WHISPER_MODELS.includes(model))}
  <p class="muted">{m.machines_parakeet()} <code>--speech-model parakeet</code></p>
{/if}

<style>
  p {
    max-width: 46rem;
    font-size: var(--text-s);
  }

  a {
    text-decoration: underline;
  }

  code {
    white-space: nowrap;
  }
</style>
