<script lang="ts">
  import { clampShare } from '../../utilities/format';

  interface Props {
    label: string;
    /** 0 to 1, or null while it is unknown. */
    share: number | null;
  }
  const { label, share }: Props = $props();
  const value = $derived(share === null ? null : clampShare(share));
</script>

<div
  class={['progress', { unknown: value === null }]}
  style:--value={value}
  role="progressbar"
  aria-label={label}
  aria-valuemin="0"
  aria-valuemax="100"
  aria-valuenow={value === null ? undefined : Math.floor(value * 100)}
></div>
