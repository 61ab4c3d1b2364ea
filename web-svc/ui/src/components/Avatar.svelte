<script lang="ts">
  import { initials } from './initials';

  interface Props {
    name: string;
    /** The address of a square picture. */
    picture?: string | null;
  }
  const { name, picture }: Props = $props();
</script>

{#if picture}
  <img class="avatar" src={picture} alt="" loading="lazy" />
{:else}
  <!-- The letters are decoration. As text, they would have to be part of the name of the button around them. -->
  <span class="avatar" data-letters={initials(name)}></span>
{/if}
