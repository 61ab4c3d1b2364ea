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
    /** Adds the people who have not begun to the attendance. */
    everybody?: boolean;
  }
  const { path, name, table, everybody = false }: Props = $props();
  const query = $derived(`${table ? `table=${table}&` : ''}${everybody ? 'everybody=true&' : ''}separator=${csvSeparator()}`);
</script>

<a class="button quiet" href="{path}?{query}" download aria-label={m.statistics_download({ name })}><Icon icon={Download} />CSV</a>
