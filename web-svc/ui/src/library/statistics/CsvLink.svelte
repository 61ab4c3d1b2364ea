<!-- Downloads a table in the form that the person's spreadsheet expects. -->
<script lang="ts">
  import { Download } from 'lucide';
  import { request } from '../../api/client';
  import { PATIENCE_MS } from '../../api/operations';
  import { explain } from '../../api/problem';
  import Icon from '../../components/Icon.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { saveText } from '../../utilities/save-text';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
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

  /** A link cannot send the token of a launch. */
  async function downloadInLaunch(event: MouseEvent): Promise<void> {
    if (!launch.token) return;
    event.preventDefault();
    try {
      const response = await request(`${path}?${query}`, {}, PATIENCE_MS);
      saveText(`${name}.csv`, await response.blob(), 'text/csv');
    } catch (error) {
      toaster.show(explain(error).what);
    }
  }
</script>

<a class="button quiet" href="{path}?{query}" download aria-label={m.statistics_download({ name })} onclick={downloadInLaunch}>
  <Icon icon={Download} />CSV
</a>
