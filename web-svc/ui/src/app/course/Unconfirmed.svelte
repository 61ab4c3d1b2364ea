<!-- A copied course links to videos that were lent only to its original. -->
<script lang="ts">
  import { Handshake } from 'lucide';
  import { lendVideos } from '../../api/library/loans';
  import type { LaunchInfo } from '../../api/site/lti';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { course } from './open-course.svelte';

  const { info, onDone }: { info: LaunchInfo; onDone(): void } = $props();

  const attempt = new Attempt();

  async function confirm(): Promise<void> {
    const ids = info.unconfirmed.map(({ id }) => id);
    await lendVideos(info.collection, ids);
    onDone();
    toaster.show(m.lti_confirmed());
    course.info = { ...info, unconfirmed: [] };
  }
</script>

<div class="unconfirmed">
  <div class="notice warning">
    <Icon icon={Handshake} />
    <div>
      <strong>{m.lti_unconfirmed({ count: info.unconfirmed.length })}</strong>
      <p>{m.lti_unconfirmed_hint()}</p>
      <ul>
        {#each info.unconfirmed as { id, title } (id)}<li>{title || m.shell_untitled()}</li>{/each}
      </ul>
    </div>
    <button class="button primary" type="button" disabled={attempt.busy} onclick={() => void attempt.run(confirm)}>
      {m.lti_confirm()}
    </button>
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</div>

<style>
  .unconfirmed {
    display: grid;
    gap: var(--space-2);
    margin-bottom: var(--space-6);
  }

  ul {
    margin-top: var(--space-2);
    padding-inline-start: var(--space-5);
    list-style: disc;
    overflow-wrap: anywhere;
  }
</style>
