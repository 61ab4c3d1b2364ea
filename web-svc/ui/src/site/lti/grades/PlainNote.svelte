<script lang="ts">
  import { Info } from 'lucide';
  import Icon from '../../../components/Icon.svelte';

  const { text }: { text: string } = $props();
</script>

<p role="note"><Icon icon={Info} /><span>{text}</span></p>

<style>
  p {
    display: flex;
    gap: var(--space-2);
    margin-bottom: var(--space-3);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius-m);
    background: var(--fill);
  }
</style>
