<script lang="ts">
  import { m } from '../../paraglide/messages';

  interface Props {
    years: string[];
    chosen: string | undefined;
    onChoose: (year: string | undefined) => void;
  }
  const { years, chosen, onChoose }: Props = $props();

  /** Only the row scrolls, because the back button may have returned to a place far below it. */
  function centre(chip: HTMLElement): void {
    const row = chip.parentElement;
    if (row) row.scrollLeft = chip.offsetLeft - (row.clientWidth - chip.offsetWidth) / 2;
  }
</script>

<div class="years" role="group" aria-label={m.home_years()}>
  {#each [undefined, ...years] as year (year)}
    <button
      class="chip"
      type="button"
      aria-pressed={year === chosen}
      onclick={() => onChoose(year)}
      onkeyup={(event) => centre(event.currentTarget)}
      {@attach year === chosen && centre}
    >
      {year ?? m.home_all_years()}
    </button>
  {/each}
</div>

<style>
  /* The padding leaves room for focus rings. */
  .years {
    position: relative;
    display: flex;
    flex: 1;
    gap: var(--space-2);
    margin-left: calc(-1 * var(--space-4));
    padding: var(--space-1) var(--space-4);
    overflow-x: auto;
    font-variant-numeric: tabular-nums;
    scrollbar-width: thin;
  }
</style>
