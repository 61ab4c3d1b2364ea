<script lang="ts">
  import { session } from '../../api/session.svelte';
  import Gate from '../../components/feedback/Gate.svelte';
  import Collection from './Collection.svelte';

  interface Props {
    q?: string;
  }
  const { q }: Props = $props();
</script>

<Gate allowed={session.user !== null}><Collection id={null} {q} /></Gate>
