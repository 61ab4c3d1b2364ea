<script lang="ts">
  import { Layers } from 'lucide';
  import { TITLE_CHARS_MAX } from '../../../api/video';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { collectionPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import type { UploadItem } from '../upload-item.svelte';
  import { createDestination, moveUploads } from './destinations.svelte';
  import { commonTitle } from './file-groups';

  interface Props {
    /** At least two uploads that are in no collection. */
    items: UploadItem[];
  }
  const { items }: Props = $props();

  /** So many names are enough to propose a title. */
  const NAMES_MAX = 100;

  const attempt = new Attempt();
  let typed: string | null = $state(null);
  const title = $derived(typed ?? commonTitle(items.slice(0, NAMES_MAX).map((item) => item.name)));
  /** Another try must not create a second collection. */
  let created: string | undefined;

  async function collect(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (attempt.busy) return;
    const moved = items;
    await attempt.run(async () => {
      created ??= await createDestination(title);
      await moveUploads(moved, created);
      navigation.go(`${collectionPath(created)}?share`);
    });
  }
</script>

<form class="notice offer" onsubmit={(event) => void collect(event)}>
  <Icon icon={Layers} />
  <div>
    <strong>{m.collect_offer({ count: items.length })}</strong>
    <p>{m.collect_offer_hint()}</p>
    <div class="controls">
      <input
        class="input"
        required
        maxlength={TITLE_CHARS_MAX}
        aria-label={m.collect_name()}
        placeholder={m.collect_name()}
        bind:value={() => title, (text) => (typed = text)}
      />
      <button class="button primary" type="submit" aria-busy={attempt.busy}>
        {#if attempt.busy}<span class="spinner"></span>{/if}{m.collect_create()}
      </button>
    </div>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </div>
</form>

<style>
  .offer {
    margin-bottom: var(--space-4);
  }

  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
    margin-top: var(--space-3);
  }

  .input {
    flex: 99 1 12rem;
    width: auto;
    min-width: 0;
  }

  .button {
    flex: 1 0 auto;
  }
</style>
