<!-- The discussion under a player. Visitors only read its public comments. -->
<script lang="ts">
  import { Ellipsis, Globe, GlobeLock, Lock, LockOpen, MessageCircleOff } from 'lucide';
  import { onMount, tick, untrack } from 'svelte';
  import { changeVideo } from '../../api/client';
  import { changeCollection } from '../../api/library/collections';
  import { choiceOf, closeDiscussion, type Discussion } from '../../api/library/comments';
  import { overload } from '../../api/overload';
  import type { Video } from '../../api/video';
  import { site } from '../../components/branding/site.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { repeat } from '../../utilities/repeat';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { tell } from '../../utilities/tell';
  import { connection } from '../../api/offline/connection.svelte';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../../video/player/player-state.svelte';
  import NewThread from './NewThread.svelte';
  import { OpenDiscussion } from './open-discussion.svelte';
  import Thread from './Thread.svelte';

  interface Props {
    video: Video;
    player: PlayerState;
    /** The collection through which the person came. */
    collection?: string;
    /** The comment that a notice leads to. */
    comment?: string;
    /** Loads the video again. */
    onChange(): Promise<unknown>;
    /** Reports if there is anything to show. */
    onContent?(hasContent: boolean): void;
    /** Runs before the page scrolls to a thread. */
    onReveal?(): void;
  }
  const { video, player, collection, comment, onChange, onContent, onReveal }: Props = $props();

  const TICK_MS = 1_000;
  /** Outside of a broadcast, only every so many ticks ask the server. */
  const CALM_TICKS = 30;

  const headingId = $props.id();
  const open = untrack(() => new OpenDiscussion(video.id, collection ?? video.loan?.collection));
  const attempt = new Attempt();
  let marked: string | undefined = $state();
  let isMissing = $state(false);
  /** The moment to which the player jumps as soon as it can. */
  let awaited_s: number | null = $state(null);

  const page = $derived(open.page);
  const discussion = $derived(page?.discussion);
  const choices = $derived.by(() => {
    const others = (page?.discussions ?? []).filter((one) => one.enabled);
    return discussion && !others.some((one) => keyOf(one) === keyOf(discussion)) ? [discussion, ...others] : others;
  });
  const isShown = $derived(discussion?.enabled || choices.length > 1 || (discussion?.can_manage && session.hasAccount));
  /** Cuts and new files move the moments. */
  const edition = $derived(`${video.duration_ms} ${video.allow_comments} ${video.hand_in?.released} ${Boolean(video.live)}`);
  const entries: MenuEntry[] = $derived([
    { label: page?.closed ? m.comments_open() : m.comments_close(), icon: page?.closed ? LockOpen : Lock, onSelect: toggleClosed },
    ...(video.can_manage && site.current.allow_public_comments ? [visitorsEntry()] : []),
    ...(video.can_manage && video.allow_comments
      ? [{ label: m.comments_turn_off(), icon: MessageCircleOff, onSelect: () => allowOnVideo(false) }]
      : []),
  ]);

  let shownEdition = untrack(() => edition);

  onMount(() => {
    let ticks = 0;
    return repeat(
      () => TICK_MS,
      async () => {
        const isDue = ++ticks % CALM_TICKS === 0 ? discussion?.enabled || video.live : video.live && discussion?.enabled;
        if (isDue && !document.hidden && !overload.isQueued) await open.refresh();
      },
    );
  });

  $effect(() => onContent?.(Boolean(open.error || isShown)));

  $effect(() => {
    const linked = comment;
    void untrack(() => (linked ? follow(linked) : open.refresh()));
  });

  $effect(() => {
    if (edition !== shownEdition) void untrack(() => open.refresh());
    shownEdition = edition;
  });

  $effect(() => {
    player.marks = (page?.marks ?? []).map(({ at_ms, comment }) => ({ time_s: at_ms / 1000, onSelect: () => void show(comment) }));
    return () => (player.marks = []);
  });

  $effect(() => {
    const { media } = player;
    if (awaited_s === null || !media) return;
    const jump = (): void => {
      media.currentTime = awaited_s ?? 0;
      awaited_s = null;
    };
    // Before its first data, the player would return to its own start.
    if (media.readyState >= media.HAVE_CURRENT_DATA || player.hasPicture) return jump();
    media.addEventListener('loadeddata', jump);
    return () => media.removeEventListener('loadeddata', jump);
  });

  function keyOf({ own, collection }: Discussion): string {
    return own ? 'own' : (collection ?? 'home');
  }

  function nameOf({ own, title }: Discussion): string {
    return own ? m.comments_own_audience() : (title ?? m.comments_home());
  }

  /** Shows the thread of a comment and its moment. Returns false if it is gone. */
  async function show(id: string, withReply = false): Promise<boolean> {
    const thread = await open.reveal(id);
    marked = thread?.id;
    if (!thread) return false;
    onReveal?.();
    if (thread.at_ms !== null && !video.live) awaited_s = thread.at_ms / 1000;
    if (withReply) open.replyTo(thread.id);
    await tick();
    document.getElementById(`comment-${thread.id}`)?.scrollIntoView({ block: 'end' });
    return true;
  }

  async function follow(id: string): Promise<void> {
    isMissing = !(await show(id, true));
  }

  function choose(key: string): void {
    const chosen = choices.find((one) => keyOf(one) === key);
    isMissing = false;
    if (chosen) void open.choose(choiceOf(chosen));
  }

  function change(request: () => Promise<unknown>, result: string): void {
    void attempt.run(async () => {
      await request();
      await open.refresh();
      tell(result);
    });
  }

  $effect(() => connection.whenBack(() => void open.refresh()));

  function toggleClosed(): void {
    const closed = !page?.closed;
    change(() => closeDiscussion(video.id, open.choice, closed), closed ? m.comments_told_closed() : m.comments_told_reopened());
  }

  function allowOnVideo(allow_comments: boolean): void {
    const result = allow_comments ? m.comments_told_on() : m.comments_told_off();
    change(() => changeVideo(video.id, { allow_comments }).then(onChange), result);
  }

  function visitorsEntry(): MenuEntry {
    const public_comments = !video.public_comments;
    const result = public_comments ? m.comments_told_public() : m.comments_told_not_public();
    const onSelect = (): void => change(() => changeVideo(video.id, { public_comments }).then(onChange), result);
    return public_comments
      ? { label: m.comments_make_public(), icon: Globe, onSelect }
      : { label: m.comments_end_public(), icon: GlobeLock, onSelect };
  }

  function allowInCollection(id: string): void {
    change(() => changeCollection(id, { allow_comments: true }), m.comments_told_on());
  }
</script>

{#if open.error}
  <section>
    <Notice error={open.error}>
      <button class="button" type="button" onclick={() => void open.refresh()}>{m.comments_load_again()}</button>
    </Notice>
  </section>
{:else if page && discussion && isShown}
  <section aria-labelledby={headingId}>
    <header>
      <h2 id={headingId}>{m.comments_title()}</h2>
      {#if choices.length > 1}
        <select
          class="input"
          aria-label={m.comments_choose()}
          value={keyOf(discussion)}
          onchange={(event) => choose(event.currentTarget.value)}
        >
          {#each choices as one (keyOf(one))}<option value={keyOf(one)}>{nameOf(one)}</option>{/each}
        </select>
      {:else if discussion.title && discussion.enabled}
        <span class="muted">{m.comments_within({ title: discussion.title })}</span>
      {/if}
      {#if discussion.enabled && discussion.can_manage}<Menu label={m.comments_options()} {entries}><Icon icon={Ellipsis} /></Menu>{/if}
    </header>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    {#if discussion.enabled}
      {#if isMissing}<p class="muted" role="status">{m.comments_missing()}</p>{/if}
      {#if page.closed}<p class="muted">{discussion.can_manage ? m.comments_closed_for_others() : m.comments_closed()}</p>{/if}
      {#if open.mayWrite}
        <NewThread {video} {player} {open} {discussion} />
      {:else if session.signedOut && !page.closed}
        <p><a class="button" href={loginPath(navigation.path)}>{m.comments_sign_in()}</a></p>
      {/if}
      <ul>
        {#each open.threads as thread (thread.id)}
          <Thread
            {thread}
            {open}
            duration_ms={video.duration_ms ?? null}
            isMarked={thread.id === marked}
            onTime={(time_s) => player.playFrom(time_s)}
          />
        {/each}
      </ul>
      {#if page.next_cursor}<button class="button" type="button" onclick={() => void open.showMore()}>{m.comments_show_more()}</button>{/if}
    {:else}
      {const { collection: id, can_manage } = $derived(discussion)}
      <div class="off">
        <p class="muted">{m.comments_off()}</p>
        {#if video.can_manage}<button class="button" type="button" onclick={() => allowOnVideo(true)}>
            {m.comments_allow_video()}
          </button>{/if}
        {#if id && can_manage}
          <button class="button" type="button" onclick={() => allowInCollection(id)}>
            {m.comments_allow_collection()}
          </button>
        {/if}
      </div>
    {/if}
  </section>
{/if}

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    margin-top: var(--space-6);
    padding-top: var(--space-4);
    border-top: 1px solid var(--line);
  }

  header,
  .off {
    display: flex;
    align-items: center;
    gap: var(--space-2) var(--space-3);
  }

  .off {
    flex-wrap: wrap;
  }

  h2 {
    flex: none;
    font-size: var(--text-l);
  }

  header > .muted,
  select {
    width: auto;
    min-width: 0;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  header > :global(.icon-button) {
    margin-left: auto;
  }

  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-1);
  }

  ul > :global(li) {
    scroll-margin-block: var(--space-4);
  }
</style>
