<!-- Downloads a table in the form that the person's spreadsheet expects. -->
<script lang="ts">
  import { Download } from 'lucide';
  import Icon from '../components/Icon.svelte';
  import { m } from '../paraglide/messages';
  import { csvSeparator } from './figures';

  interface Props {
    path: string;
    /** The heading of the table. */
    name: string;
    table?: 'days' | 'retention' | 'videos';
  }
  const { path, name, table }: Props = $props();
  const query = $derived(`${table ? `table=${table}&` : ''}separator=${csvSeparator()}`);
</script>

<a class="button quiet" href="{path}?{query}" download aria-label={m.statistics_download({ name })}><Icon icon={Download} />CSV</a>
