<!-- The keys of the editor. The list starts folded on devices that usually have no keyboard. -->
<script lang="ts">
  import SingleKeysSwitch from '../../components/fields/SingleKeysSwitch.svelte';
  import { m } from '../../paraglide/messages';
  import { SHORTCUTS } from './keys';
</script>

<details open={matchMedia('(hover: hover)').matches}>
  <summary>{m.cut_keys()}</summary>
  <SingleKeysSwitch />
  <dl>
    {#each SHORTCUTS as { label, shown } (label)}
      <div>
        <dt>{label()}</dt>
        <dd>
          {#each shown() as key (key)}<kbd>{key}</kbd>{/each}
        </dd>
      </div>
    {/each}
  </dl>
</details>

<style>
  summary {
    width: fit-content;
    padding-block: var(--space-2);
    font-weight: 600;
  }

  dl {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(17rem, 100%), 1fr));
    gap: 0 var(--space-8);
    margin-top: var(--space-2);
    font-size: var(--text-s);
  }

  div {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    min-height: 2rem;
  }

  dd {
    display: flex;
    flex: none;
    gap: var(--space-1);
  }
</style>
