<!-- The loans of a video, for the people who manage it. -->
<script lang="ts">
  import { endLoan, type Loan } from '../../api/library/loans';
  import { isAhead, type Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDate } from '../../utilities/format';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
    onChange(): Promise<void>;
  }
  const { video, onChange }: Props = $props();

  const ending = new Attempt();
  let ended = $state('');

  function about({ lent_by, available_from }: Loan): string {
    const start = isAhead(available_from) && m.collections_scheduled({ date: formatDate(available_from ?? '') });
    return [lent_by && m.loans_by({ name: lent_by }), start].filter(Boolean).join(' · ');
  }

  async function end({ collection, title }: Loan): Promise<void> {
    await endLoan(video.id, collection);
    ended = m.loans_ended({ title });
    await onChange();
  }
</script>

{#if video.loans?.length || ended}
  <div class="field">
    <strong>{m.loans_list()}</strong>
    <ul aria-label={m.loans_list()}>
      {#each video.loans ?? [] as loan (loan.collection)}
        <li>
          <div><span>{loan.title}</span><span class="hint">{about(loan)}</span></div>
          <button
            class="button"
            type="button"
            aria-label={m.loans_end({ title: loan.title })}
            disabled={ending.busy}
            onclick={() => void ending.run(() => end(loan))}
          >
            {m.sharing_end_short()}
          </button>
        </li>
      {/each}
    </ul>
    <p class="hint" role="status">{ended}</p>
    {#if ending.error}<Notice error={ending.error} />{/if}
  </div>
{/if}

<style>
  li {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding-block: var(--space-1);
  }

  li > div {
    display: grid;
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  strong {
    font-weight: 600;
  }
</style>
