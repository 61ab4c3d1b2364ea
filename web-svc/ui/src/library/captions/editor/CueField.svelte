<!-- The field for the text of one cue. It grows with the text. -->
<script lang="ts">
  import type { HTMLTextareaAttributes } from 'svelte/elements';

  const { value, ...attributes }: HTMLTextareaAttributes & { value: string } = $props();
</script>

<span class="text" data-text={value}><textarea class="input" rows="1" {...attributes} {value}></textarea></span>

<style>
  /* The copy of the text gives the field its height. */
  .text {
    display: grid;
    font-size: var(--text-m);
    line-height: 1.45;
  }

  .text::after {
    padding: 0.5rem 0.75rem;
    border: 1px solid transparent;
    content: attr(data-text) ' ';
    overflow-wrap: anywhere;
    visibility: hidden;
    white-space: pre-wrap;
  }

  .text > .input,
  .text::after {
    grid-area: 1 / 1;
    min-width: 0;
  }

  .text > .input {
    min-height: 2.5rem;
    overflow: hidden;
    overflow-wrap: anywhere;
    resize: none;
  }

  @media (pointer: coarse) {
    .text {
      font-size: 1rem;
    }

    .text > .input {
      min-height: 2.75rem;
    }
  }
</style>
