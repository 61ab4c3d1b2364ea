<script lang="ts">
  import { singleKeys } from '../../utilities/keyboard/single-keys.svelte';
  import { m } from '../../paraglide/messages';

  const hintId = $props.id();
</script>

<div>
  <label class="check-row">
    <input
      class="switch"
      type="checkbox"
      role="switch"
      aria-describedby={hintId}
      bind:checked={() => singleKeys.areOn, (areOn) => singleKeys.choose(areOn)}
    />
    {m.player_single_keys()}
  </label>
  <p class="muted" id={hintId}>{m.player_single_keys_hint()}</p>
</div>

<style>
  label {
    width: fit-content;
    font-weight: 600;
  }

  p {
    font-size: var(--text-s);
  }
</style>
