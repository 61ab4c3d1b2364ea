<script lang="ts">
  import { Lock, Plus, Server, ShieldCheck, TriangleAlert, WifiOff } from 'lucide';
  import { explain } from '../../api/problem';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Certificate from './Certificate.svelte';
  import AddMachine from './changes/AddMachine.svelte';
  import { abort, explainChange, openSite } from './changes/machine-changes';
  import Move from './changes/Move.svelte';
  import SpreadCopies from './changes/SpreadCopies.svelte';
  import Figures from './Figures.svelte';
  import FindingNotice from './FindingNotice.svelte';
  import { health } from './health.svelte';
  import MachineList from './MachineList.svelte';
  import PlaybackChart from './PlaybackChart.svelte';
  import Queue from './jobs/Queue.svelte';
  import SlideReading from './jobs/SlideReading.svelte';
  import Speech from './jobs/Speech.svelte';
  import { describeFinding, describeSurvival, MENDED_BY_SPREAD } from './verdict-texts';
  import VideoNames from './VideoNames.svelte';

  const INTERVAL_MS = 3_000;
  /** The queue and the move show these findings themselves. */
  const SHOWN_ELSEWHERE = ['videos-failed', 'move-paused'];

  const attempt = new Attempt();
  const opening = new Attempt();
  let isAdding = $state(false);
  let isSpreading = $state(false);

  $effect(() => health.follow(0, INTERVAL_MS));
</script>

{#if health.refusal === 401 && session.open}
  <EmptyState title={m.machines_needs_account()} icon={Lock}>
    <p>{m.machines_needs_account_hint()}</p>
    <a class="button primary" href="/setup">{m.shell_protect()}</a>
  </EmptyState>
{:else if health.refusal === 404}
  <EmptyState title={m.machines_title()} icon={Server}><p>{m.machines_too_old()}</p></EmptyState>
{:else if health.current && !health.refusal}
  {const { summary, findings, survival, machines, bucket, rebalance, queue, speech, slides, certificate } = $derived(health.current)}
  {const texts = $derived(describeFinding(summary))}
  {const isTrouble = $derived(summary.severity !== 'good')}
  {const isClosed = $derived(summary.code === 'site-closed')}
  {const isMoving = $derived(rebalance.phase !== 'stable')}
  {const isPaused = $derived(findings.some(({ code }) => code === 'move-paused'))}
  {const isSingle = $derived(machines.length === 1 && machines[0]?.runs_website && machines[0].nodes.length === 1)}
  {const others = $derived(findings.filter(({ code, text }) => text !== summary.text && !SHOWN_ELSEWHERE.includes(code)))}
  <div class="page">
    {#if health.error}
      <div class="notice danger" role="alert">
        <Icon icon={WifiOff} />
        <div><strong>{m.machines_outdated()}</strong></div>
      </div>
    {/if}
    <div class="summary">
      <span class={['mark', summary.severity]}><Icon icon={isTrouble ? TriangleAlert : ShieldCheck} size_px={28} /></span>
      <div aria-live="polite">
        <h1>{texts.title}</h1>
        <p>{summary.code === 'repairing' && isPaused ? `${m.machines_paused()}.` : texts.advice}</p>
        <VideoNames videos={summary.values.videos} />
        <!-- The verdict covers only the storage nodes. Without a member of etcd, it would promise too much. -->
        {#if survival && !isClosed && !findings.some(({ code }) => code === survival.code || code === 'etcd-member-missing')}
          <p class={{ survival: !isSingle }}>{describeSurvival(survival)}</p>
        {/if}
      </div>
      {#if MENDED_BY_SPREAD.includes(summary.code) && !isMoving}
        <button class={['button', { primary: !summary.values.missing_bytes }]} type="button" onclick={() => (isSpreading = true)}>
          {m.machines_spread()}
        </button>
      {/if}
      {#if isClosed}
        <button class="button primary" type="button" disabled={opening.busy} onclick={() => void opening.run(openSite)}>
          {m.machines_open_site()}
        </button>
      {:else if !bucket}
        <button class={['button', { primary: !isSingle && !isTrouble && !isMoving }]} type="button" onclick={() => (isAdding = true)}>
          <Icon icon={Plus} />{m.machines_add()}
        </button>
      {/if}
    </div>
    {#if opening.error}<Notice error={opening.error} />{/if}
    {#if others.length > 0}
      <div class="findings">
        {#each others as finding, i (i)}
          <FindingNotice {finding} detail={finding.code === 'changes-staged' ? rebalance.staged.join('; ') : ''}>
            <!-- During a move, the same request would undo the move. -->
            {#if finding.code === 'changes-staged' && !isMoving}
              <button
                class="button"
                type="button"
                disabled={attempt.busy}
                onclick={() => void attempt.run(() => abort(rebalance), explainChange)}
              >
                {m.machines_discard()}
              </button>
            {:else if MENDED_BY_SPREAD.includes(finding.code) && !isMoving}
              <button class="button" type="button" onclick={() => (isSpreading = true)}>{m.machines_spread()}</button>
            {/if}
          </FindingNotice>
        {/each}
        {#if attempt.error}<Notice error={attempt.error} />{/if}
      </div>
    {/if}
    {#if isMoving}<Move {rebalance} {machines} />{/if}
    {#if !isSingle && !bucket}<MachineList current={health.current} />{/if}
    <div class="lower">
      <div class="work">
        <Queue {queue} />
        <!-- During an upgrade, an older web service may answer, which knows nothing about speech or slides. -->
        {#if speech}<Speech {speech} />{/if}
        {#if slides}<SlideReading {slides} />{/if}
        {#if certificate}<Certificate {certificate} />{/if}
      </div>
      <Figures current={health.current} />
    </div>
    <PlaybackChart />
  </div>
  {#if isSpreading}<SpreadCopies current={health.current} onClose={() => (isSpreading = false)} />{/if}
  {#if isAdding}<AddMachine current={health.current} onClose={() => (isAdding = false)} />{/if}
{:else}
  <h1 class="visually-hidden">{m.machines_title()}</h1>
  {#if health.error}
    <Notice error={explain(health.error)} />
  {:else}
    <div class="skeleton waiting" role="status" aria-label={m.machines_loading()}></div>
  {/if}
{/if}

<style>
  .page,
  .findings,
  .work,
  .lower {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-6);
  }

  .findings {
    gap: var(--space-2);
  }

  .work {
    align-content: start;
  }

  .summary {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-3) var(--space-4);
  }

  .summary > div {
    flex: 1 1 14rem;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .summary h1 {
    font-size: var(--text-2xl);
  }

  .summary p {
    color: var(--text-muted);
    font-size: var(--text-l);
  }

  .summary .survival {
    margin-top: var(--space-1);
    color: var(--text);
  }

  .mark {
    display: grid;
    place-items: center;
    width: 3.5rem;
    height: 3.5rem;
    border-radius: 50%;
    background: var(--warning-soft);
    color: var(--warning);
  }

  .mark.good {
    background: var(--accent-soft);
    color: var(--accent);
  }

  .mark.critical {
    background: var(--danger-soft);
    color: var(--danger);
  }

  .waiting {
    height: 3.5rem;
  }

  @container sheet (min-width: 52rem) {
    .lower {
      grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
      gap: var(--space-8);
    }
  }

  @media (max-width: 39.99rem) {
    .summary .button {
      width: 100%;
    }
  }
</style>
