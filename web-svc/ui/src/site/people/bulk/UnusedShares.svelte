<!-- Warns before people join an empty group that has shares, because they may be those of last year's class. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { foldedName } from '../../../api/accounts/accounts';
  import { endGroupShares, getGroups, type Group } from '../../../api/accounts/people';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import { aboutShares } from './about-shares';

  const { names }: { names: string[] } = $props();

  const attempt = new Attempt();
  let groups: Group[] = $state.raw([]);
  let ended: string[] = $state.raw([]);
  const folded = $derived(names.map(foldedName));
  const shared = $derived(groups.filter(({ name, shares }) => shares && folded.includes(foldedName(name))));

  onMount(() => attempt.load(async () => void (groups = await getGroups())));

  async function end(group: string): Promise<void> {
    if (await attempt.run(() => endGroupShares(group))) ended = [...ended, group];
  }
</script>

{#each shared as { name: group, shares } (group)}
  <div class={['notice', { warning: !ended.includes(group) }]} role="status">
    {#if ended.includes(group)}
      {m.people_shares_ended({ group })}
    {:else}
      <div>
        <strong>{m.people_unused_shares({ group })}</strong>
        <p>{aboutShares(shares)} {m.people_unused_shares_hint()}</p>
      </div>
      <button class="button" type="button" disabled={attempt.busy} onclick={() => void end(group)}>{m.people_end_shares()}</button>
    {/if}
  </div>
{/each}
{#if attempt.error}<Notice error={attempt.error} />{/if}

<style>
  .notice {
    overflow-wrap: anywhere;
  }
</style>
