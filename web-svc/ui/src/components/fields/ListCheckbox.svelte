<script lang="ts" generics="Value">
  interface Props {
    value: Value;
    /** The values of all checkboxes of the list. `chosen` keeps their order. */
    among: readonly Value[];
    chosen: Value[];
  }
  let { value, among, chosen = $bindable() }: Props = $props();

  function choose(isChecked: boolean): void {
    chosen = among.filter((other) => (other === value ? isChecked : chosen.includes(other)));
  }
</script>

<input class="check" type="checkbox" {value} bind:checked={() => chosen.includes(value), choose} />
