<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    title: string;
    /** The address of the picture that wide windows show. */
    picture: string;
    hint?: string;
    children?: Snippet;
  }
  const { title, picture, hint, children }: Props = $props();
</script>

<!-- The frame of pages for people who are not in yet. -->
<div class="entrance">
  <div class="content">
    <div>
      <h1>{title}</h1>
      {#if hint}<p class="muted">{hint}</p>{/if}
    </div>
    {@render children?.()}
  </div>
  <!-- Browsers do not load lazy pictures that are not displayed. -->
  <div class="picture"><img src={picture} alt="" loading="lazy" /></div>
</div>

<style>
  .entrance {
    --form-width: 100%;

    display: grid;
    place-items: center;
    width: var(--form-width);
    height: 100%;
  }

  .content,
  .content > :global(form) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-5);
  }

  .content {
    width: min(23rem, 100%);
    padding-block: var(--space-6) var(--space-10);
  }

  .content :global(form > .button),
  .content > :global(.button) {
    height: 2.75rem;
  }

  h1 {
    font-size: var(--text-3xl);
    overflow-wrap: anywhere;
  }

  p {
    margin-top: var(--space-1);
    font-size: var(--text-l);
  }

  .picture {
    display: none;
  }

  @media (min-width: 56rem) {
    .entrance {
      --form-width: max(28rem, 47vw);
    }

    .picture {
      position: fixed;
      inset: var(--space-3) var(--space-3) var(--space-3) calc(var(--form-width) + env(safe-area-inset-left));
      display: block;
    }

    img {
      width: 100%;
      height: 100%;
      border-radius: var(--radius-l);
      object-fit: cover;
    }
  }
</style>
