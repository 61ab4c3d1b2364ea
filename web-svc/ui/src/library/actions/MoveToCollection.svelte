<script lang="ts">
  import { CornerUpRight, FolderInput, Handshake } from 'lucide';
  import { changeVideos, placeVideos, type Collection } from '../../api/library/collections';
  import { lendVideos } from '../../api/library/loans';
  import type { Video, VideoPatch } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';
  import { widestVisibility } from '../../video/audience/reach';
  import { whoCanWatch } from '../../video/audience/who-can-watch';
  import AttendanceLoss from '../statistics/attendance/AttendanceLoss.svelte';
  import CollectionAudience from '../../video/audience/CollectionAudience.svelte';
  import CollectionField from './CollectionField.svelte';

  interface Props {
    videos: Video[];
    onclose(): void;
    onmoved(changed: Video[]): void;
    onlent(collection: Collection): void;
    /** `hidden` are the shortcuts that the collection does not show. */
    onlinked(collection: Collection, hidden: string[]): void;
  }
  const { videos, onclose, onmoved, onlent, onlinked }: Props = $props();

  const PRIVATE: VideoPatch = { visibility: 'private', shared_with: { users: [], groups: [] } };

  const formId = $props.id();
  const attempt = new Attempt();
  const ids = $derived(videos.map((video) => video.id));
  const mayMove = $derived(videos.every((video) => video.can_manage));
  const hasHome = $derived(videos.some((video) => video.home));

  let open = $state(true);
  let field: CollectionField | undefined = $state();
  let target: Collection | null = $state.raw(null);
  // A video that leaves its home loses its viewers, so nobody must move one by accident.
  let way = $derived(mayMove ? (hasHome ? 'lend' : 'move') : 'shortcut');
  let makesPrivate = $state(true);
  /** The videos that stay visible to more people than the target, once the dialog has said so. */
  let moreVisible: string[] = $state.raw([]);

  const takesOut = $derived(way === 'move' && hasHome && !target);
  const recorded = $derived(videos.filter((video) => way === 'move' && video.takes_attendance && video.collection !== target?.id));
  const recordingHomes = $derived.by(() => {
    // Only the people who manage a collection learn its `shared_with`.
    const homes = recorded.flatMap(({ collection: id, home }) => (id && home?.shared_with ? [{ id, title: home.title ?? '' }] : []));
    return homes.filter(({ id }, index) => homes.findIndex((home) => home.id === id) === index);
  });
  const outside = $derived(videos.filter((video) => !target || video.collection !== target.id).map((video) => video.id));
  const isAlreadyThere = $derived(way !== 'move' && outside.length === 0);
  const isPublic = $derived(videos.every((video) => widestVisibility(video) === 'public'));
  const action = $derived(way === 'shortcut' ? m.collections_add_shortcut() : way === 'lend' ? m.loans_lend() : m.collections_move());

  $effect(() => {
    if (!open) onclose();
  });

  $effect(() => {
    moreVisible = [];
    if (!target || way !== 'move') return;
    let isCurrent = true;
    findMoreVisible(target).then(
      (found) => isCurrent && (moreVisible = found),
      // `move` asks again, and shows the error.
      () => undefined,
    );
    return () => (isCurrent = false);
  });

  async function findMoreVisible({ id }: Collection): Promise<string[]> {
    return (await changeVideos(ids, { collection: id }, true)).more_visible;
  }

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!(await field?.complete())) return;
    if (way === 'move' && (target || takesOut)) await attempt.run(move);
    else if (target) await attempt.run((way === 'lend' ? lend : link).bind(null, target));
    else document.querySelector<HTMLElement>(`#${formId} select`)?.focus();
  }

  async function lend(collection: Collection): Promise<void> {
    await lendVideos(collection.id, outside);
    onlent(collection);
    open = false;
  }

  async function link(collection: Collection): Promise<void> {
    onlinked(collection, (await placeVideos(collection.id, outside)).hidden);
    open = false;
  }

  async function move(): Promise<void> {
    const wasOffered = moreVisible.length > 0;
    const exposed = target ? await findMoreVisible(target) : [];
    moreVisible = exposed;
    // The person decides about these videos first.
    if (exposed.length > 0 && !wasOffered) return;
    const moved = (await changeVideos(ids, { collection: target?.id ?? null })).items;
    const closed = makesPrivate && exposed.length > 0 ? (await changeVideos(exposed, PRIVATE)).items : [];
    onmoved(moved.map((video) => closed.find(({ id }) => id === video.id) ?? video));
    open = false;
  }
</script>

<Dialog title={m.collections_add()} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    <CollectionField
      none={way === 'move' && hasHome ? m.collections_none() : m.collections_choose()}
      bind:this={field}
      bind:value={target}
    />
    {#if mayMove}
      <div class="choices" role="radiogroup" aria-label={m.collections_how()}>
        <label class="choice">
          <Icon icon={Handshake} />
          <span><strong>{m.loans_lend_there()}</strong><span class="hint">{m.loans_lend_hint()}</span></span>
          <input class="check" type="radio" name="way" value="lend" bind:group={way} />
        </label>
        <label class="choice">
          <Icon icon={FolderInput} />
          <span><strong>{m.collections_move_there()}</strong><span class="hint">{m.collections_move_hint()}</span></span>
          <input class="check" type="radio" name="way" value="move" bind:group={way} />
        </label>
        <label class="choice">
          <Icon icon={CornerUpRight} />
          <span><strong>{m.collections_add_shortcut()}</strong><span class="hint">{m.collections_shortcut_hint()}</span></span>
          <input class="check" type="radio" name="way" value="shortcut" bind:group={way} />
        </label>
      </div>
    {:else}
      <p class="muted">{m.collections_shortcut_hint()}</p>
    {/if}
    {#if takesOut}
      <p class="muted">{m.collections_take_out_hint({ count: videos.length })}</p>
    {:else if isAlreadyThere}
      <p class="muted">{m.loans_already_there({ count: videos.length })}</p>
    {:else if way === 'move' && target}
      <CollectionAudience collection={target} />
    {:else if way === 'lend' && target}
      <p class="muted">{m.loans_who({ who: whoCanWatch(target) })}</p>
    {:else if target && !isPublic}
      <div class="notice warning">
        <div>
          <strong>{m.loans_shortcut_grants_nothing({ title: target.title })}</strong>
          <p>{mayMove ? m.loans_lend_instead() : m.loans_ask_owner()}</p>
        </div>
      </div>
    {/if}
    {#if recorded.length > 0}<AttendanceLoss cause="move" collections={recordingHomes} />{/if}
    <div class="exposed" aria-live="polite">
      {#if moreVisible.length > 0}
        <div class="notice warning">
          <div>
            <strong>{m.collections_more_visible({ count: moreVisible.length })}</strong>
            <label class="check-row">
              <input class="check" type="checkbox" bind:checked={makesPrivate} />
              {m.collections_make_private({ count: moreVisible.length })}
            </label>
          </div>
        </div>
      {/if}
    </div>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={formId} disabled={attempt.busy || isAlreadyThere}>
      {takesOut ? m.collections_take_out() : action}
    </button>
  {/snippet}
</Dialog>

<style>
  /* Screen readers announce changes only in a region that is already there. */
  .exposed:empty {
    position: absolute;
  }
</style>
