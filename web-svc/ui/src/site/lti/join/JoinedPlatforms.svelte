<!-- The learning platforms that know a person. Without any, it shows nothing. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { User } from '../../../api/accounts/accounts';
  import { listKnowingPlatforms, separatePlatform, type KnowingPlatform } from '../../../api/site/lti';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';

  const { user }: { user: User } = $props();
  const titleId = $props.id();

  const id = $derived(user.id);
  const attempt = new Attempt();
  let platforms: KnowingPlatform[] = $state.raw([]);
  /** The platform whose separation waits for a confirmation. */
  let asked: string | null = $state(null);

  // During an upgrade, an older web service may answer, which knows no platforms.
  $effect(() => {
    void id;
    untrack(() => void load().catch(() => undefined));
  });

  async function load(): Promise<void> {
    platforms = await listKnowingPlatforms(id);
  }

  async function separate(platform: string): Promise<void> {
    await separatePlatform(id, platform);
    toaster.show(m.lti_separated());
    await load();
  }
</script>

{#if platforms.length > 0}
  <section class="panel" aria-labelledby={titleId}>
    <h2 id={titleId}>{m.lti_platforms()}</h2>
    <ul>
      {#each platforms as platform (platform.id)}
        {const isAsked = $derived(asked === platform.id)}
        <li>
          <div>
            <strong>{platform.name ?? m.lti_removed_platform()}</strong>
            <p class="muted about">{m.lti_courses({ count: platform.courses })}</p>
            <p role="status">{isAsked ? m.lti_separate_hint() : ''}</p>
          </div>
          {#if platform.created_account}
            <span class="badge">{m.lti_created_account()}</span>
          {:else}
            <button
              class={['button', { danger: isAsked }]}
              type="button"
              disabled={attempt.busy}
              onclick={() => (isAsked ? void attempt.run(() => separate(platform.id)) : (asked = platform.id))}
            >
              {isAsked ? m.lti_separate_now() : m.lti_separate()}
            </button>
          {/if}
        </li>
      {/each}
    </ul>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </section>
{/if}

<style>
  li {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    padding-top: var(--space-3);
    overflow-wrap: anywhere;
  }

  li > :last-child {
    flex: none;
  }
</style>
