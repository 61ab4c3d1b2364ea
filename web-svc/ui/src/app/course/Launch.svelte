<!-- The root of every document that a learning platform opens. -->
<script lang="ts">
  import { AppWindow, CircleAlert, CircleCheck } from 'lucide';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { m } from '../../paraglide/messages';
  import Course from './Course.svelte';
  import Ended from '../../site/lti/Ended.svelte';
  import { describeRefusal } from '../../site/lti/refusal-texts';
  import { readStep, resumeLaunch, takeStep } from './steps';

  const step = readStep();
  const needsWindow = step !== null && !takeStep(step);
  let isResuming = $state(!step);
  if (!step) void resumeLaunch().then(() => (isResuming = false));
</script>

{#if !isResuming && launch.token && launch.collection}
  <Course id={launch.collection} isNew={step !== null} />
{:else}
  <main>
    {#if !step && !isResuming}
      <Ended />
    {:else if step?.step === 'refused'}
      <div role="alert">
        <EmptyState title={m.lti_refused()} icon={CircleAlert}>
          <p class="reason">{describeRefusal(step.reason)}</p>
          <p class="detail" lang="en">{step.detail}</p>
        </EmptyState>
      </div>
    {:else if step?.step === 'registered'}
      <EmptyState title={m.lti_registered({ name: step.name })} icon={CircleCheck}><p>{m.lti_registered_hint()}</p></EmptyState>
    {:else if step?.step === 'login' && needsWindow}
      <EmptyState title={m.lti_needs_window()} icon={AppWindow}>
        <p>{m.lti_needs_window_hint()}</p>
        <a class="button primary" href={step.window_url} target="_blank" rel="noopener">{m.lti_open_window()}</a>
      </EmptyState>
    {:else}
      <div class="empty" role="status" aria-label={m.lti_opening()}><span class="spinner"></span></div>
    {/if}
  </main>
{/if}

<style>
  main {
    display: flow-root;
    min-height: 100dvh;
    padding-inline: var(--space-4);
    background: var(--surface);
  }

  main .reason {
    color: var(--text);
  }

  .detail {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
