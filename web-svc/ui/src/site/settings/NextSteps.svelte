<script lang="ts">
  import { Check, TriangleAlert } from 'lucide';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { currentSteps } from './next-steps.svelte';

  interface Props {
    onHide?: () => void;
  }
  const { onHide }: Props = $props();

  const id = $props.id();
  const steps = $derived(currentSteps());
</script>

{#if steps.length > 0}
  <section class="section" aria-labelledby={id}>
    <div class="section-head">
      <h2 {id}>{m.site_steps()}</h2>
      {#if onHide}<button class="button quiet" type="button" onclick={onHide}>{m.site_steps_hide()}</button>{/if}
    </div>
    <ol class="panel">
      {#each steps as { state, name, hint, guide } (guide)}
        <li>
          <a href="/help/{guide}">{name}</a>
          {#if state === 'done'}
            <span class="badge done"><Icon icon={Check} size_px={14} />{m.site_step_done()}</span>
          {:else if state === 'to-do'}
            <span class="badge">{m.site_step_to_do()}</span>
          {:else}
            <span class="badge attention"><Icon icon={TriangleAlert} size_px={14} />{m.site_step_attention()}</span>
          {/if}
          {#if state !== 'done'}<p class="muted">{hint}</p>{/if}
        </li>
      {/each}
    </ol>
  </section>
{/if}

<style>
  ol {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(18rem, 100%), 1fr));
    gap: var(--space-3) var(--space-8);
  }

  li {
    position: relative;
    display: grid;
    grid-template-columns: auto 1fr;
    align-content: start;
    place-items: center start;
    gap: 0 var(--space-2);
  }

  a {
    font-weight: 600;
  }

  /* The whole step is clickable. */
  a::after {
    position: absolute;
    inset: 0;
    content: '';
  }

  p {
    grid-column: 1 / -1;
    font-size: var(--text-s);
  }

  .done {
    background: var(--accent-soft);
    color: var(--accent);
  }

  .attention {
    color: var(--warning);
  }
</style>
