<script lang="ts">
  import { changePlatform, type LtiRefusal, type Platform } from '../../../api/site/lti';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatAgo, formatMoment } from '../../../utilities/format';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';
  import { describeRefusal } from '../refusal-texts';

  interface Props {
    refusals: LtiRefusal[];
    platforms: Platform[];
    onChange(): Promise<void>;
  }
  const { refusals, platforms, onChange }: Props = $props();

  const attempt = new Attempt();

  async function accept({ id, deployment_ids }: Platform, deployment: string): Promise<void> {
    await changePlatform(id, { deployment_ids: [...deployment_ids, deployment] });
    toaster.show(m.lti_deployment_accepted());
    await onChange();
  }

  async function allow({ id, frame_origins }: Platform, site: string): Promise<void> {
    await changePlatform(id, { frame_origins: [...frame_origins, site] });
    toaster.show(m.lti_frame_allowed());
    await onChange();
  }
</script>

<section class="panel">
  <h2>{m.lti_refusals()}</h2>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <ul>
    {#each refusals as { at, reason, detail, platform_id, deployment_id, frame_origin } (`${at} ${platform_id} ${detail}`)}
      {const platform = $derived(platforms.find(({ id }) => id === platform_id))}
      <li>
        <p class="muted">
          <time datetime={at} title={formatMoment(at)}>{formatAgo(at)}</time>{platform ? ` · ${platform.name}` : ''}
        </p>
        <p>{describeRefusal(reason)}</p>
        <p class="muted" lang="en">{detail}</p>
        {#if platform && deployment_id && !platform.deployment_ids.includes(deployment_id)}
          <button
            class="button"
            type="button"
            disabled={attempt.busy}
            onclick={() => void attempt.run(() => accept(platform, deployment_id))}
          >
            {m.lti_deployment_accept()}
          </button>
        {/if}
        {#if platform && frame_origin && !platform.frame_origins.includes(frame_origin)}
          <p>{m.lti_frame_warning({ site: frame_origin })}</p>
          <button
            class="button"
            type="button"
            disabled={attempt.busy}
            onclick={() => void attempt.run(() => allow(platform, frame_origin))}
          >
            {m.lti_frame_allow()}
          </button>
        {/if}
      </li>
    {/each}
  </ul>
</section>

<style>
  li {
    padding-block: var(--space-3);
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  .muted {
    font-size: var(--text-s);
  }

  .button {
    margin-top: var(--space-2);
  }
</style>
