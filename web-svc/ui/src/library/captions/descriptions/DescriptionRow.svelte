<!-- The time and the text of one description. -->
<script lang="ts">
  import { Eye, Trash2, Undo2 } from 'lucide';
  import { untrack } from 'svelte';
  import Icon from '../../../components/Icon.svelte';
  import { formatDuration, parseDuration } from '../../../lib/format';
  import { m } from '../../../paraglide/messages';
  import CueField from '../CueField.svelte';

  interface Props {
    start_ms: number;
    /** An empty text is not saved. */
    text: string;
    language: string;
    /** True if the server does not have this description. */
    isAdded: boolean;
    duration_ms: number;
    /** Null without a preview. */
    onShow: (() => void) | null;
    /** Takes away an added row that has no text. */
    onDrop(): void;
  }
  let { start_ms = $bindable(), text = $bindable(), language, isAdded, duration_ms, onShow, onDrop }: Props = $props();

  const problemId = $props.id();
  const firstTime = untrack(() => formatDuration(start_ms));
  let isTimeWrong = $state(false);
  /** The text that the button has removed, and can bring back. */
  let removed = $state('');

  const time = $derived(formatDuration(start_ms));
  const canRestore = $derived(removed !== '' && text === '');

  function readTime({ currentTarget: field }: { currentTarget: HTMLInputElement }): void {
    const typed_ms = parseDuration(field.value);
    const isValid = typed_ms !== null && (typed_ms < duration_ms || field.value === firstTime);
    field.setCustomValidity(isValid ? '' : m.edit_ad_time_wrong());
    if (!isValid) return;
    start_ms = typed_ms;
    isTimeWrong = false;
  }

  function removeOrRestore(): void {
    if (canRestore) {
      text = removed;
    } else if (text) {
      removed = text;
      text = '';
    } else if (isAdded) {
      onDrop();
    }
  }
</script>

<div class="row">
  <input
    class="input number"
    aria-label={m.edit_ad_time()}
    aria-invalid={isTimeWrong}
    aria-describedby={isTimeWrong ? problemId : undefined}
    autocomplete="off"
    value={firstTime}
    oninput={readTime}
    onblur={({ currentTarget }) => (isTimeWrong = !currentTarget.validity.valid)}
  />
  <CueField
    lang={language}
    aria-label={m.edit_ad_text({ time })}
    placeholder={isAdded && !canRestore ? m.edit_ad_text_hint() : m.edit_text_removed()}
    bind:value={() => text, (typed) => (text = typed ?? '')}
  />
  <div class="buttons">
    {#if onShow}
      <button class="icon-button" type="button" aria-label={m.edit_ad_show({ time })} onclick={onShow}><Icon icon={Eye} /></button>
    {/if}
    <button
      class="icon-button"
      type="button"
      aria-label={canRestore ? m.edit_ad_restore({ time }) : m.edit_ad_remove({ time })}
      onclick={removeOrRestore}
    >
      <Icon icon={canRestore ? Undo2 : Trash2} />
    </button>
  </div>
</div>
{#if isTimeWrong}<p id={problemId} role="alert">{m.edit_ad_time_wrong()}</p>{/if}

<style>
  .row {
    display: grid;
    grid-template-columns: 5.25rem minmax(0, 1fr) auto;
    align-items: start;
    gap: var(--space-1) var(--space-2);
  }

  .buttons {
    display: flex;
  }

  p {
    color: var(--danger);
    font-size: var(--text-s);
  }

  @media (max-width: 39.99rem) {
    .row > :global(.text) {
      grid-area: 2 / 1 / auto / -1;
    }

    .buttons {
      grid-column: 3;
    }
  }
</style>
