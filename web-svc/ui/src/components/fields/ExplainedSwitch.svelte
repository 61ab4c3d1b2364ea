<script lang="ts">
  interface Props {
    label: string;
    hint: string;
    checked: boolean;
  }
  let { label, hint, checked = $bindable() }: Props = $props();

  const hintId = $props.id();
</script>

<div>
  <label class="check-row">
    <input class="switch" type="checkbox" role="switch" aria-describedby={hintId} bind:checked />{label}
  </label>
  <p class="muted" id={hintId}>{hint}</p>
</div>

<style>
  label {
    width: fit-content;
  }

  p {
    font-size: var(--text-s);
  }
</style>
