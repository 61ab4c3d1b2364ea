<!-- One page of the lines. A lecture has thousands, and fields for all of them would make typing slow. -->
<script lang="ts">
  import { ChevronLeft, ChevronRight } from 'lucide';
  import { tick, untrack } from 'svelte';
  import Icon from '../../../components/Icon.svelte';
  import { formatDuration } from '../../../utilities/format';
  import { reveal } from '../../../utilities/keyboard/reveal';
  import { focusedField } from '../../../utilities/routing/navigation.svelte';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import LineFields from './LineFields.svelte';
  import type { Line } from './model/caption-draft';
  import type { TextEditing } from './model/text-editing.svelte';

  interface Props {
    editing: TextEditing;
    /** The keys of the lines to show. Null shows all. */
    found: ReadonlySet<string> | null;
    player: PlayerState;
    now_ms: number;
    /** Undefined without a preview. */
    onPlay: ((line: Line) => void) | undefined;
  }
  const { editing, found, player, now_ms, onPlay }: Props = $props();

  const PAGE_LINES = 25;

  let list: HTMLElement | undefined = $state();
  const lines = $derived(found ? editing.lines.filter(({ key }) => found.has(key)) : editing.lines);
  const current = $derived(player.hasPicture ? lineAt(now_ms) : undefined);
  /** A search begins at its first page. Afterwards, the list returns to the video. */
  let wantedPage = $derived(found ? 0 : untrack(() => pageOf(current)));
  const pageCount = $derived(Math.ceil(lines.length / PAGE_LINES));
  const page = $derived(Math.max(0, Math.min(wantedPage, pageCount - 1)));
  const pageNames = $derived(Array.from({ length: pageCount }, (_, index) => nameOf(linesOn(index))));
  let followed: string | undefined;

  $effect(() => {
    const key = current;
    untrack(() => follow(key));
  });

  export async function focusLine(key: string | undefined): Promise<void> {
    (await showLine(key))?.querySelector('textarea')?.focus({ preventScroll: true });
  }

  /** The list follows the video, unless the person works in it, or has scrolled elsewhere while it plays. */
  function follow(key: string | undefined): void {
    const hasJumped = indexOf(key) !== indexOf(followed) + 1;
    const isBusy = focusedField() || list?.contains(document.activeElement);
    if (!found && !isBusy && (hasJumped || isInSight(rowOf(followed)))) void showLine(key);
    followed = key;
  }

  async function showLine(key: string | undefined): Promise<HTMLElement | null> {
    wantedPage = pageOf(key);
    await tick();
    const row = rowOf(key);
    if (row) reveal(row);
    return row;
  }

  function turnTo(index: number): void {
    const first = lines[index * PAGE_LINES];
    if (first) void showLine(first.key);
  }

  /** The line that has begun last. Moved lines are not in order. */
  function lineAt(time_ms: number): string | undefined {
    let latest: Line | undefined;
    for (const line of editing.lines) if (line.start_ms <= time_ms && line.start_ms >= (latest?.start_ms ?? 0)) latest = line;
    return latest?.key;
  }

  function indexOf(key: string | undefined): number {
    return lines.findIndex((line) => line.key === key);
  }

  function pageOf(key: string | undefined): number {
    return Math.floor(indexOf(key) / PAGE_LINES);
  }

  function linesOn(index: number): Line[] {
    return lines.slice(index * PAGE_LINES, (index + 1) * PAGE_LINES);
  }

  function nameOf(part: Line[]): string {
    return `${formatDuration(part[0]?.start_ms)} – ${formatDuration(part.at(-1)?.end_ms)}`;
  }

  function rowOf(key: string | undefined): HTMLElement | null {
    return list?.querySelector(`[data-key="${key}"]`) ?? null;
  }

  function isInSight(row: HTMLElement | null): boolean {
    const box = row?.getBoundingClientRect();
    return box !== undefined && box.bottom > 0 && box.top < innerHeight;
  }
</script>

{#if pageCount > 1}
  <div class="pages">
    <button
      class="icon-button"
      type="button"
      aria-label={m.edit_text_earlier()}
      aria-disabled={page === 0}
      onclick={() => turnTo(page - 1)}
    >
      <Icon icon={ChevronLeft} />
    </button>
    <select class="input number" aria-label={m.edit_text_part()} bind:value={() => page, turnTo}>
      {#each pageNames as name, index (index)}<option value={index}>{name}</option>{/each}
    </select>
    <button
      class="icon-button"
      type="button"
      aria-label={m.edit_text_later()}
      aria-disabled={page === pageCount - 1}
      onclick={() => turnTo(page + 1)}
    >
      <Icon icon={ChevronRight} />
    </button>
  </div>
{/if}
<ol bind:this={list}>
  {#each linesOn(page) as line (line.key)}
    <li data-key={line.key} aria-current={line.key === current || undefined} class={{ changed: editing.draft.edits.has(line.key) }}>
      <LineFields {editing} {line} {onPlay} />
    </li>
  {/each}
</ol>
{#if page < pageCount - 1}
  {const next = $derived(lines[(page + 1) * PAGE_LINES])}
  <button class="button more number" type="button" onclick={() => void focusLine(next?.key)}>
    {m.edit_text_continue({ time: formatDuration(next?.start_ms) })}
  </button>
{/if}

<style>
  .pages {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    padding: var(--space-1) 0 var(--space-2);
    background: var(--surface-raised);
  }

  [aria-disabled='true'] {
    opacity: 0.4;
  }

  li {
    padding: 0.25rem;
    border-inline-start: 3px solid transparent;
    contain: content;
  }

  .changed {
    border-color: var(--accent);
  }

  li[aria-current] {
    background: var(--accent-soft);
  }

  .more {
    width: 100%;
    margin-top: var(--space-2);
  }

  @media (min-width: 44rem) {
    .pages {
      position: var(--sticky);
      z-index: 1;
      top: 0;
    }
  }
</style>
