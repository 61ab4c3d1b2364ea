<!-- The speech recognition of each process that makes automatic captions. -->
<script lang="ts">
  import ProgressBar from '../../../components/feedback/ProgressBar.svelte';
  import { formatPercent } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import type { Health } from '../health.svelte';
  import ParakeetNote from './ParakeetNote.svelte';

  const { speech }: { speech: Health['speech'] } = $props();

  const STATES: Record<string, ((values: { share: string }) => string) | undefined> = {
    idle: m.machines_speech_idle,
    downloading: m.machines_speech_downloading,
    ready: m.machines_speech_ready,
    failed: m.machines_speech_failed,
    'program-missing': m.machines_speech_missing,
    'unsupported-processor': m.machines_speech_unsupported,
  };
  const headingId = $props.id();
</script>

<section aria-labelledby={headingId}>
  <div class="section-head"><h2 id={headingId}>{m.machines_speech()}</h2></div>
  <ul>
    {#each speech as { state, model, progress, detail }, i (i)}
      {const text = $derived(STATES[state]?.({ share: formatPercent(progress) }) ?? m.machines_unknown())}
      <li data-speech={state}>
        <strong class="number">{text}</strong>
        <span class="muted">{m.machines_speech_model({ model })}</span>
        {#if state === 'downloading'}<ProgressBar label={text} share={progress} />{/if}
        {#if detail && state !== 'program-missing'}<span class="problem" lang="en">{detail}</span>{/if}
      </li>
    {:else}
      <li><strong>{m.machines_speech_off()}</strong><span class="muted">{m.machines_speech_off_hint()}</span></li>
    {/each}
  </ul>
  <ParakeetNote models={speech.map(({ model }) => model)} />
</section>

<style>
  li {
    display: grid;
    gap: var(--space-1);
    padding: var(--space-3) 0;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  strong {
    font-weight: 600;
  }

  span {
    font-size: var(--text-s);
  }

  .problem {
    color: var(--warning);
  }
</style>
