<!-- The tab "People" of a collection that takes attendance. The switch for that stays on the page of the statistics. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { Collection } from '../../../api/library/collections';
  import { api, bodyOf } from '../../../api/operations';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import TryAgain from '../../../components/feedback/TryAgain.svelte';
  import Attendance from './Attendance.svelte';
  import type { Statistics } from '../figures';

  const { collection }: { collection: Collection } = $props();

  const loading = new Attempt();
  let statistics: Statistics | null = $state.raw(null);

  onMount(load);

  function load(): void {
    void loading.run(async () => {
      statistics = await bodyOf(api.GET('/api/v1/collections/{id}/statistics', { params: { path: { id: collection.id } } }));
    });
  }
</script>

<div>
  {#if loading.error}
    <Notice error={loading.error}><TryAgain onLoad={load} /></Notice>
  {:else if statistics}
    <Attendance {collection} atHome={statistics.videos} hasSwitch={false} />
  {/if}
</div>

<style>
  div {
    max-width: 60rem;
    overflow-wrap: anywhere;
  }
</style>
