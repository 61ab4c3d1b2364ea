<!-- The text of a caption in the viewer's style. -->
<script lang="ts">
  import type { HTMLAttributes } from 'svelte/elements';

  const { children, ...attributes }: HTMLAttributes<HTMLSpanElement> = $props();
</script>

<span {...attributes}>{@render children?.()}</span>

<style>
  span {
    --edge: rgb(var(--caption-ground, 8 14 15) / var(--caption-outline, 0));

    padding-inline: 0.25em;
    background: rgb(var(--caption-ground, 8 14 15) / var(--caption-opacity, 0.78));
    color: var(--caption-colour, var(--media-text));
    font-family: var(--caption-font, var(--font));
    text-shadow:
      0.06em 0.06em 0.04em var(--edge),
      -0.06em 0.06em 0.04em var(--edge),
      0.06em -0.06em 0.04em var(--edge),
      -0.06em -0.06em 0.04em var(--edge);
    -webkit-box-decoration-break: clone;
    box-decoration-break: clone;
  }

  @media (forced-colors: active) {
    span {
      background: Canvas;
    }
  }
</style>
