<!-- The field for the start or the end of a line. A wrong time stops the form. -->
<script lang="ts">
  import { formatTime, parseTime } from './model/line-times';

  interface Props {
    label: string;
    /** Says which times are right. */
    problem: string;
    time_ms: number;
    accepts(time_ms: number): boolean;
    onChange(time_ms: number): void;
  }
  const { label, problem, time_ms, accepts, onChange }: Props = $props();

  const STEPS_MS: Record<string, number> = { ArrowUp: 100, ArrowDown: -100 };

  const problemId = $props.id();
  const stored = $derived(formatTime(time_ms));
  let typed = $derived(stored);
  let refused: string | null = $state(null);
  const isWrong = $derived(typed === refused);

  /** Runs when the time is complete, because half of a start could push the end away. */
  function commit(step_ms = 0): void {
    const typed_ms = parseTime(typed);
    const wanted_ms = typed_ms === null ? null : Math.max(0, typed_ms + step_ms);
    if (wanted_ms === null || (wanted_ms !== time_ms && !accepts(wanted_ms))) {
      if (step_ms === 0) refused = typed;
      return;
    }
    refused = null;
    if (wanted_ms !== time_ms) onChange(wanted_ms);
    typed = formatTime(wanted_ms);
  }

  function onKeyDown(event: KeyboardEvent): void {
    if (event.key !== 'Enter' && !(event.key in STEPS_MS)) return;
    event.preventDefault();
    commit(STEPS_MS[event.key]);
  }
</script>

<input
  class="input number"
  aria-label={label}
  aria-invalid={isWrong}
  aria-describedby={isWrong ? problemId : undefined}
  autocomplete="off"
  bind:value={typed}
  onfocusout={() => typed !== stored && commit()}
  onkeydown={onKeyDown}
  {@attach (field) => field.setCustomValidity(isWrong ? problem : '')}
/>
{#if isWrong}<p id={problemId} role="alert">{problem}</p>{/if}

<style>
  .input {
    padding-inline: 0.125rem;
    text-align: center;
  }

  @media (pointer: fine) {
    .input {
      font-size: var(--text-s);
    }
  }

  p {
    grid-column: 1 / -1;
    order: 1;
    color: var(--danger);
    font-size: var(--text-s);
  }
</style>
