<!-- The administrators' page of learning platforms. -->
<script lang="ts">
  import { Link, TriangleAlert } from 'lucide';
  import {
    createRegistrationLink,
    getTool,
    listPlatforms,
    listRefusals,
    type LtiRefusal,
    type LtiTool,
    type Platform,
    type RegistrationLink,
  } from '../../../api/site/lti';
  import { explain, type Explanation } from '../../../api/problem';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Dialog from '../../../components/Dialog.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatMoment } from '../../../utilities/format';
  import { repeat } from '../../../utilities/repeat';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import Gate from '../../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import MoodleSteps from './MoodleSteps.svelte';
  import PlatformCard from './PlatformCard.svelte';
  import PlatformForm from './PlatformForm.svelte';
  import Refusals from './Refusals.svelte';
  import ToolValues from './ToolValues.svelte';

  /** A platform registers itself in another tab. */
  const PAUSE_MS = 5_000;

  const linking = new Attempt();
  const isAllowed = $derived(session.isAdmin && session.hasAccount);
  let tool: LtiTool | null = $state.raw(null);
  let platforms: Platform[] = $state.raw([]);
  let refusals: LtiRefusal[] = $state.raw([]);
  let link: RegistrationLink | null = $state.raw(null);
  let error: Explanation | null = $state.raw(null);
  let adding = $state(false);
  let requests = 0;

  $effect(() => {
    if (!isAllowed) return undefined;
    return repeat(
      () => PAUSE_MS,
      () => (document.hidden && tool ? Promise.resolve() : load()),
    );
  });

  async function load(): Promise<void> {
    const request = ++requests;
    try {
      const loaded = await Promise.all([listPlatforms(), listRefusals()]);
      if (request === requests) [[platforms, refusals], error] = [loaded, null];
      tool ??= await getTool();
    } catch (failure) {
      error = explain(failure);
    }
  }

  async function createLink(): Promise<void> {
    link = await createRegistrationLink();
  }
</script>

<svelte:head><title>{pageTitle(m.lti_platforms())}</title></svelte:head>

<Gate allowed={isAllowed} needsAccounts>
  <div class="section-head"><h1>{m.lti_platforms()}</h1></div>
  <div class="cards">
    <p class="muted">{m.lti_platforms_hint()}</p>
    {#if error}<Notice {error} />{/if}
    {#if tool && !tool.launch_url.startsWith('https://')}
      <div class="notice warning">
        <Icon icon={TriangleAlert} />
        <div>
          <strong>{m.lti_no_https()}</strong>
          <p>{m.lti_no_https_hint()}</p>
        </div>
      </div>
    {/if}
    {#each platforms as platform (platform.id)}<PlatformCard {platform} onChange={load} />{/each}
    <section class="panel">
      <div>
        <h2>{m.lti_connect()}</h2>
        <p class="muted">{m.lti_link_hint()}</p>
      </div>
      {#if link}
        <div>
          <CopyField label={m.lti_link()} value={link.url} />
          <p class="muted">{m.lti_link_expires({ time: formatMoment(link.expires_at) })}</p>
        </div>
      {/if}
      {#if linking.error}<Notice error={linking.error} />{/if}
      <div class="chips">
        <button class={['button', { primary: !link }]} type="button" onclick={() => linking.busy || void linking.run(createLink)}>
          <Icon icon={Link} />{m.lti_link_create()}
        </button>
        <button class="button" type="button" onclick={() => (adding = true)}>{m.lti_by_hand()}</button>
      </div>
      <MoodleSteps open={link !== null} />
      {#if tool}
        <details>
          <summary>{m.lti_tool_values()}</summary>
          <ToolValues {tool} />
        </details>
      {/if}
    </section>
    {#if refusals.length > 0}<Refusals {refusals} {platforms} onChange={load} />{/if}
  </div>
  <Dialog title={m.lti_by_hand()} bind:open={adding}>
    {#if adding}
      {#if tool}
        <div>
          <h3>{m.lti_by_hand_there()}</h3>
          <ToolValues {tool} />
        </div>
      {/if}
      <h3>{m.lti_by_hand_here()}</h3>
      <PlatformForm onSave={load} onDone={() => (adding = false)} />
    {/if}
  </Dialog>
</Gate>

<style>
  .cards,
  .cards > :global(.panel) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
  }

  .cards {
    max-width: 52rem;
  }

  @media (min-width: 40rem) {
    .cards > :global(.panel) {
      padding: var(--space-6);
    }
  }
</style>
