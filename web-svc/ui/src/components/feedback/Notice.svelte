<script lang="ts">
  import { CircleAlert } from 'lucide';
  import type { Snippet } from 'svelte';
  import type { Explanation } from '../../api/problem';
  import { m } from '../../paraglide/messages';
  import Icon from '../Icon.svelte';

  interface Props {
    error: Explanation;
    /** Buttons that help. */
    children?: Snippet;
  }
  const { error, children }: Props = $props();
</script>

<div class="notice danger" role="alert">
  <Icon icon={CircleAlert} />
  <div>
    <strong>{error.what}</strong>
    {#if error.why}<p>{error.why}</p>{/if}
    <p>{error.todo}</p>
    {#if error.reference}<p>{m.errors_reference({ id: error.reference })}</p>{/if}
    {#if children}<div class="actions">{@render children()}</div>{/if}
  </div>
</div>

<style>
  .notice {
    overflow-wrap: anywhere;
  }

  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    margin-top: var(--space-3);
  }
</style>
