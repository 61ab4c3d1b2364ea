<!-- Loads something again, also by itself when the connection is back. Do not use it for changes, which may have arrived. -->
<script lang="ts">
  import { RotateCw } from 'lucide';
  import { connection } from '../../api/offline/connection.svelte';
  import { m } from '../../paraglide/messages';
  import Icon from '../Icon.svelte';

  interface Props {
    onLoad: () => unknown;
  }
  const { onLoad }: Props = $props();

  $effect(() => connection.whenBack(() => onLoad()));
</script>

<button class="button" type="button" onclick={() => onLoad()}><Icon icon={RotateCw} />{m.shell_try_again()}</button>
