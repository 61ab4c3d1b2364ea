<script lang="ts">
  import { fromFieldTime, toFieldTime } from './local-time';

  interface Props {
    label: string;
    hint: string;
    value: string | null;
    /** Runs only for a complete time, and for an empty field. */
    onChange(value: string | null): void;
  }
  const { label, hint, value, onChange }: Props = $props();
  const id = $props.id();

  function change({ currentTarget: field }: Event & { currentTarget: HTMLInputElement }): void {
    if (field.validity.valid && field.value !== toFieldTime(value)) onChange(fromFieldTime(field.value));
  }
</script>

<div class="field">
  <label for={id}>{label}</label>
  <!-- Browsers report no change when people empty the last part of an incomplete time, so leaving the field counts, too. -->
  <input
    {id}
    class="input"
    type="datetime-local"
    min="1801-01-01T00:00"
    max="2199-12-31T23:59"
    aria-describedby="{id}-hint"
    value={toFieldTime(value)}
    onchange={change}
    onblur={change}
  />
  <p id="{id}-hint" class="hint">{hint}</p>
</div>

<style>
  input {
    min-width: 0;
  }
</style>
