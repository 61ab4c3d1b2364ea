<script lang="ts">
  interface Props {
    count: number;
  }
  const { count }: Props = $props();
</script>

<!-- For a `.grid` or a `.row`. As large as the cards that replace it. -->
{#each { length: count }, i (i)}
  <li aria-hidden="true">
    <div class="skeleton thumb"></div>
    <div class="skeleton title"></div>
    <div class="skeleton meta"></div>
  </li>
{/each}

<style>
  .title {
    width: 85%;
    height: 1rem;
    margin-top: 0.75rem;
  }

  .meta {
    width: 50%;
    height: 0.75rem;
    margin-top: 0.5rem;
  }
</style>
