<script lang="ts">
  import type { IconNode } from 'lucide';
  import type { Snippet } from 'svelte';
  import Icon from '../Icon.svelte';

  interface Props {
    title: string;
    icon?: IconNode;
    /** 1 if nothing else on the page is a heading. */
    level?: 1 | 2;
    /** Advice for the next step, with buttons. */
    children?: Snippet;
  }
  const { title, icon, level = 1, children }: Props = $props();
</script>

<div class="empty">
  {#if icon}<Icon {icon} />{/if}
  <svelte:element this={`h${level}`}>{title}</svelte:element>
  {@render children?.()}
</div>
