<script lang="ts">
  import { ArrowDown, ArrowUp, Check, Ellipsis, Pencil, Search } from 'lucide';
  import { tick, untrack } from 'svelte';
  import { captionDownloads } from '../../../library/captions/caption-downloads';
  import { captionName, preferred, rememberedLanguage } from '../../../api/captions/caption-names';
  import { getVideo } from '../../../api/client';
  import type { Video } from '../../../api/video';
  import Icon from '../../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../../components/menu/Menu.svelte';
  import { correctCaptions } from '../../../library/captions/correct-captions';
  import { formatDuration } from '../../../utilities/format';
  import { watchPath } from '../../../utilities/routing/route';
  import { gently } from '../../../utilities/routing/scroll';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import { markWords, textFilter } from '../../../library/search/marked-words';
  import Marked from '../../../library/search/Marked.svelte';
  import { jumpTo } from './jump';
  import { joinCues, lineEnd_s, lineKeys, loadCues, spoken, type CueText } from '../../../library/captions/transcript-lines';

  interface Props {
    video: Video;
    player: PlayerState;
    q: string | undefined;
    /** The position at which the page began to play. */
    start_s?: number;
    onChange(video: Video): void;
  }
  const { video, player, q, start_s, onChange }: Props = $props();

  let language: string | null = $state(rememberedLanguage());
  const caption = $derived(preferred(video.captions, language, navigator.languages));
  const address = $derived(caption?.url);
  let lines: CueText[] = $state.raw([]);
  const keys = $derived(lineKeys(lines));
  /** The language of the lines. */
  let loaded: string | undefined;
  let isBroken = $state(false);
  /** True after a new address was requested, until captions have loaded. */
  let isRenewed = false;

  let words = $state(untrack(() => q ?? ''));
  const isMatch = $derived(textFilter(words));
  const matches = $derived(lines.flatMap((line, i) => (isMatch(spoken(line), lines[i + 1]?.text) ? [i] : [])));
  let match = $state(0);

  let list: HTMLElement | undefined = $state();
  /** False after somebody has scrolled, until they want to return. */
  let follows = $state(untrack(() => !q));
  const current = $derived(lines.findLastIndex((line) => line.start_s <= player.time_s + 0.05));
  const isSpoken = $derived(player.time_s < lineEnd_s(lines, current));

  const entries: MenuEntry[] = $derived([
    ...video.captions.map((one) => ({ label: captionName(one), icon: one === caption ? Check : undefined, onSelect: () => (language = one.language) })),
    'line',
    ...(video.can_manage ? [{ label: m.watch_transcript_correct(), icon: Pencil, onSelect: correct }] : []),
    ...(caption ? captionDownloads(video, caption.language) : []),
  ]);

  $effect(() => {
    if (!address) return;
    let isOver = false;
    loadCues(address).then(
      async (cues) => {
        if (isOver) return;
        const found = keys[matches[match] ?? -1];
        const isUpdate = loaded === caption?.language;
        loaded = caption?.language;
        lines = joinCues(cues);
        isBroken = isRenewed = false;
        // Captions that have grown or were corrected must not move the list away from the line that somebody reads.
        if (isUpdate) match = Math.max(0, matches.findIndex((line) => keys[line] === found));
        await tick();
        if (words && !isUpdate) show(firstMatch());
      },
      () => {
        if (!isOver) void renew();
      },
    );
    return () => (isOver = true);
  });

  /** Requests a new address, because addresses expire after some hours. The effect above then loads the captions again. */
  async function renew(): Promise<void> {
    const expired = address;
    if (!isRenewed) await loadVideo();
    isRenewed = true;
    isBroken = address === expired;
  }

  $effect(() => {
    if (follows) scrollToLine(current, gently());
  });
  // A result of the site's search plays from the line that it shows, or from just before it.
  let isOpening = untrack(() => Boolean(q));
  $effect(() => {
    if (!isOpening || current !== matches[match]) return;
    isOpening = false;
    follows = true;
  });

  /** Results of the site's search open at the time of a sentence, so its match is the first one. */
  function firstMatch(): number {
    const from_s = player.time_s || (start_s ?? 0);
    const index = matches.findIndex((line) => (lines[line]?.end_s ?? 0) > from_s);
    return Math.max(0, index);
  }

  function show(index: number): void {
    if (matches.length === 0) return;
    match = (index + matches.length) % matches.length;
    follows = matches[match] === current;
    scrollToLine(matches[match] ?? 0, 'instant');
  }

  function onSearchKey(event: KeyboardEvent & { currentTarget: HTMLInputElement }): void {
    if (event.key === 'Enter') show(match + (event.shiftKey ? -1 : 1));
    else if (event.key !== 'Escape') return;
    else if (words) words = '';
    else list?.focus({ preventScroll: true });
    event.preventDefault();
  }

  /** Scrolls only the list, never the page. */
  function scrollToLine(index: number, behavior: ScrollBehavior): void {
    const line = list?.querySelectorAll<HTMLElement>('a')[index];
    if (list && line) list.scrollTo({ top: line.offsetTop - (list.clientHeight - line.offsetHeight) / 2, behavior });
  }

  function returnToCurrent(): void {
    follows = true;
  }

  /** Begins at the sentence that somebody has searched, or else at the one that is spoken. */
  function correct(): void {
    if (caption) void correctCaptions({ id: video.id, caption, start_s: lines[matches[match] ?? current]?.start_s, onChange });
  }

  async function loadVideo(): Promise<void> {
    await getVideo(video.id).then(onChange, () => undefined);
  }

  /** The heading of a chapter stands before its first line. */
  function chapterBefore(index: number): string | undefined {
    const from_s = lines[index - 1]?.start_s ?? -1;
    const to_s = lines[index]?.start_s ?? 0;
    return video.chapters.findLast(({ start_ms }) => start_ms / 1000 > from_s && start_ms / 1000 <= to_s)?.title;
  }
</script>

<div class="tab-head">
  <div class="find">
    <Icon icon={Search} small />
    <input
      class="input"
      type="search"
      placeholder={m.watch_find()}
      aria-label={m.watch_find()}
      bind:value={words}
      oninput={() => show(firstMatch())}
      onkeydown={onSearchKey}
    />
    {#if words.trim() && lines.length > 0}
      <span class="count number" role="status">
        {matches.length > 0 ? m.watch_found({ index: match + 1, count: matches.length }) : m.watch_found_none()}
      </span>
    {/if}
  </div>
  {#if matches.length > 1}
    <button class="icon-button" type="button" aria-label={m.watch_find_previous()} onclick={() => show(match - 1)}><Icon icon={ArrowUp} /></button>
    <button class="icon-button" type="button" aria-label={m.watch_find_next()} onclick={() => show(match + 1)}><Icon icon={ArrowDown} /></button>
  {/if}
  <Menu label={m.watch_transcript_menu()} {entries}><Icon icon={Ellipsis} /></Menu>
</div>

{#if caption?.automatic}<p class="automatic">{m.watch_transcript_automatic()}</p>{/if}
{#if isBroken}
  <p class="broken" role="alert">{m.watch_transcript_failed()}</p>
{/if}
<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
<div
  class="tab-list transcript"
  role="region"
  aria-label={m.watch_transcript()}
  tabindex="0"
  lang={caption?.language}
  bind:this={list}
  onwheel={() => (follows = false)}
  ontouchmove={() => (follows = false)}
  onkeydown={(event) => (follows &&= !/^(Arrow|Page|Home|End)/.test(event.key))}
>
  {#each lines as line, i (keys[i])}
    {const chapter = $derived(chapterBefore(i))}
    {#if chapter}<h2>{chapter}</h2>{/if}
    <a
      href={watchPath(video.id, line.start_s)}
      aria-current={i === current && isSpoken ? 'true' : undefined}
      class={{ found: matches[match] === i }}
      onclick={(event) => (jumpTo(event, player, line.start_s, lineEnd_s(lines, i)), (follows = true))}
    >
      <span class="number">{formatDuration(Math.floor(line.start_s) * 1000)}</span>
      <span class="text">{#if line.speaker}<b><Marked parts={markWords(`${line.speaker}: `, words)} /></b>{/if}{#if words.trim()}<Marked parts={markWords(line.text, words)} />{:else}{line.text}{/if}</span>
    </a>
  {/each}
</div>
{#if !follows && current >= 0}
  <button class="button back" type="button" onclick={returnToCurrent}>{m.watch_back_to({ time: formatDuration(player.time_s * 1000) })}</button>
{/if}

<style>
  .find {
    position: relative;
    flex: 1;
  }

  .find > :global(.icon) {
    position: absolute;
    top: 50%;
    left: 0.625rem;
    transform: translateY(-50%);
  }

  .input {
    padding-left: 2.125rem;
  }

  .input::-webkit-search-cancel-button {
    display: none;
  }

  .count {
    position: absolute;
    top: 50%;
    right: 0.625rem;
    padding-left: var(--space-2);
    background: var(--surface);
    font-size: var(--text-xs);
    transform: translateY(-50%);
  }

  .automatic {
    padding: var(--space-1) 1.125rem;
    color: var(--text-muted);
    font-size: var(--text-xs);
  }

  .broken {
    padding: var(--space-4);
    color: var(--text-muted);
  }

  .transcript {
    position: relative;
  }

  h2 {
    padding: 0.875rem 0.625rem 0.25rem;
    color: var(--text-muted);
    font-size: var(--text-xs);
    unicode-bidi: plaintext;
  }

  a {
    display: grid;
    grid-template-columns: minmax(2.25rem, auto) 1fr;
    gap: var(--space-2);
    padding: 0.4375rem 0.625rem;
    border-radius: var(--radius-m);
    color: inherit;
    line-height: 1.5;
    text-decoration: none;
  }

  a:hover {
    background: var(--fill);
  }

  a > .number {
    color: var(--text-muted);
    font-size: var(--text-s);
    line-height: 1.615;
  }

  .text {
    overflow-wrap: anywhere;
    white-space: pre-line;
    unicode-bidi: plaintext;
  }

  a[aria-current] {
    background: var(--accent-soft);
  }

  a[aria-current] > .number {
    color: var(--accent);
    font-weight: 600;
  }

  .found {
    box-shadow: inset 0 0 0 2px var(--accent);
  }

  .back {
    /* Above the list. */
    position: relative;
    align-self: center;
    margin: calc(-1 * var(--control) - var(--space-3)) 0 var(--space-3);
    background: var(--surface-raised);
    box-shadow: var(--shadow-menu);
  }

  /* The panel is below the description and has no height of its own. */
  @container sheet (max-width: 62rem) {
    .transcript {
      max-height: 70svh;
    }
  }

  /* The player stays above it. */
  @media (max-width: 39.99rem) and (min-height: 30.01rem) and (orientation: portrait) {
    .transcript {
      max-height: calc(100svh - 56.25vw - 9rem);
    }
  }
</style>
