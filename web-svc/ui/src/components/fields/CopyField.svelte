<script lang="ts">
  import CopyButton from './CopyButton.svelte';

  interface Props {
    label: string;
    value: string;
    /** The text of the button. */
    action?: string;
  }
  const { label, value, action }: Props = $props();
  const id = $props.id();
</script>

<div class="field">
  <label for={id}>{label}</label>
  <div class="with-button">
    <input {id} class="input" readonly {value} onfocus={(event) => event.currentTarget.select()} />
    <CopyButton {value} {action} />
  </div>
</div>

<style>
  .with-button {
    display: flex;
    gap: var(--space-2);
  }

  .with-button :global(.button) {
    height: auto;
  }

  input {
    min-width: 0;
  }
</style>
