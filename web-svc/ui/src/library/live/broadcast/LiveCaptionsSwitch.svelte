<script lang="ts">
  import { m } from '../../../paraglide/messages';

  let { checked = $bindable() }: { checked: boolean } = $props();

  const hintId = $props.id();
</script>

<div>
  <label class="check-row">
    <input class="switch" type="checkbox" role="switch" aria-describedby={hintId} bind:checked />{m.live_captions_switch()}
  </label>
  <p class="muted" id={hintId}>{m.live_captions_switch_hint()}</p>
</div>

<style>
  label {
    width: fit-content;
  }

  p {
    font-size: var(--text-s);
  }
</style>
