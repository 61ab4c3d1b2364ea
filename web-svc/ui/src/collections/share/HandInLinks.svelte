<script lang="ts">
  import { Plus } from 'lucide';
  import { onMount } from 'svelte';
  import { NAME_CHARS_MAX } from '../../api/accounts';
  import { addHandInLink, endHandInLink, listHandInLinks, type Collection, type HandInLink } from '../../api/collections';
  import { endsInDays } from '../../api/share-urls';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/Notice.svelte';
  import { Attempt } from '../../lib/attempt.svelte';
  import { gigabytesToBytes } from '../../lib/format';
  import { m } from '../../paraglide/messages';
  import HandInLinkRow from './HandInLinkRow.svelte';

  interface Props {
    collection: Collection;
    onClose(): void;
  }
  const { collection, onClose }: Props = $props();

  const attempt = new Attempt();
  let open = $state(true);
  let links: HandInLink[] = $state.raw([]);
  let newest: string | null = $state(null);
  let name = $state('');
  let listed = $state(false);
  let days = $state(14);
  let quota_gb: number | null = $state(20);

  onMount(() => void attempt.run(async () => void (links = await listHandInLinks(collection.id))));

  $effect(() => {
    if (!open) onClose();
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(async () => {
      const added = await addHandInLink(collection.id, {
        name: name.trim() || undefined,
        expires_at: endsInDays(days, Date.now()),
        quota_bytes: gigabytesToBytes(quota_gb),
        allow_download: false,
        listed,
      });
      links = [added, ...links];
      newest = added.id;
      name = '';
    });
  }

  async function end(id: string): Promise<void> {
    await endHandInLink(collection.id, id);
    links = links.filter((link) => link.id !== id);
  }
</script>

<Dialog title={m.collections_hand_in_title({ title: collection.title })} bind:open>
  <p class="muted">{m.collections_hand_in_hint()} {m.collections_hand_in_downloads()}</p>
  {#if collection.archived}<div class="notice warning"><div>{m.ends_archived_hand_ins()}</div></div>{/if}
  {#if links.length > 0}
    <ul>
      {#each links as link (link.id)}<HandInLinkRow {collection} {link} isNew={link.id === newest} onEnd={() => end(link.id)} />{/each}
    </ul>
  {/if}
  <form class="panel" aria-label={m.collections_hand_in_new()} onsubmit={submit}>
    <label class="field whole">
      {m.collections_hand_in_name()}
      <input class="input" autocomplete="off" maxlength={NAME_CHARS_MAX} bind:value={name} />
    </label>
    <label class="field">
      {m.sharing_ends()}
      <select class="input" bind:value={days}>
        <option value={1}>{m.sharing_ends_tomorrow()}</option>
        <option value={7}>{m.collections_hand_in_week()}</option>
        <option value={14}>{m.sharing_ends_two_weeks()}</option>
        <option value={60}>{m.sharing_ends_two_months()}</option>
      </select>
    </label>
    <label class="field">
      {m.collections_hand_in_quota()}
      <input class="input" type="number" min="0.1" max="1000000" step="0.1" required bind:value={quota_gb} />
    </label>
    <label class="check-row whole"><input class="check" type="checkbox" bind:checked={listed} />{m.collections_hand_in_listed()}</label>
    {#if attempt.error}<div class="whole"><Notice error={attempt.error} /></div>{/if}
    <div class="form-buttons whole">
      <button class="button primary" type="submit" disabled={attempt.busy}>
        <Icon icon={Plus} />{m.collections_hand_in_create()}
      </button>
    </div>
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_done()}</button>
  {/snippet}
</Dialog>

<style>
  ul,
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
  }

  @media (min-width: 40rem) {
    form {
      grid-template-columns: 1fr 1fr;
    }

    .whole {
      grid-column: 1 / -1;
    }
  }
</style>
