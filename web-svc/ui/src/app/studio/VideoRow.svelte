<script lang="ts">
  import { ChevronDown, CircleAlert, EllipsisVertical, SquareCheck, TextCursorInput } from 'lucide';
  import { tick } from 'svelte';
  import { AUDIENCES } from '../../api/library/audiences';
  import { explainFailure } from '../../api/problem';
  import { isActive, isPlayable, pendingEdit, readyIn_ms, TITLE_CHARS_MAX, type Video } from '../../api/video';
  import { originOf } from '../../video/cards/origin';
  import Thumbnail from '../../video/cards/Thumbnail.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import { formatAbout, formatAgo, formatBytes, formatVideoDate } from '../../utilities/format';
  import { watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { widestVisibility } from '../../video/audience/reach';
  import { whoCanWatch } from '../../video/audience/who-can-watch';
  import { longPress } from './long-press';
  import { reportFailure, type VideoChanges } from './video-changes';

  interface Props {
    video: Video;
    changes: VideoChanges;
    entries: MenuEntry[];
    isSelected: boolean;
    /** True if the panel shows this video. */
    isCurrent: boolean;
    showsRecording: boolean;
    onToggle(isRange: boolean): void;
    onOpen(): void;
    onAudience(): void;
  }
  const { video, changes, entries, isSelected, isCurrent, showsRecording, onToggle, onOpen, onAudience }: Props = $props();

  let isRenaming = $state(false);
  let titleButton: HTMLButtonElement | undefined = $state();

  const title = $derived(video.title || m.shell_untitled());
  const edit = $derived(pendingEdit(video));
  const who = $derived(whoCanWatch(video));
  const about = $derived([originOf(video), video.home?.title, video.tags.join(', ')].filter(Boolean).join(' · '));
  const menu: MenuEntry[] = $derived([
    { label: m.studio_select(), icon: SquareCheck, onSelect: () => onToggle(false) },
    // The menu returns the focus to its button first.
    { label: m.studio_rename(), icon: TextCursorInput, onSelect: () => setTimeout(() => (isRenaming = true)) },
    ...entries,
  ]);

  function rename(text: string): void {
    if (!isRenaming) return;
    isRenaming = false;
    const next = text.trim();
    if (!next || next === video.title) return;
    changes
      .saveWithUndo(
        [video],
        () => ({ title: next }),
        ({ title }) => ({ title }),
        m.studio_renamed({ title: next }),
      )
      .catch(reportFailure);
  }

  async function finishWithKey(event: KeyboardEvent & { currentTarget: HTMLInputElement }): Promise<void> {
    if (event.isComposing || !['Enter', 'Escape'].includes(event.key)) return;
    event.preventDefault();
    rename(event.key === 'Enter' ? event.currentTarget.value : '');
    await tick();
    titleButton?.focus();
  }
</script>

<tr data-video={video.id} data-current={isCurrent ? '' : undefined} {@attach longPress(() => onToggle(false))}>
  <td class="pick">
    <label>
      <input
        class="check"
        type="checkbox"
        aria-label={m.studio_select_one({ name: title })}
        checked={isSelected}
        onclick={(event) => onToggle(event.shiftKey)}
      />
    </label>
  </td>
  <td class="video">
    <div class="cell">
      <a class="picture" href={watchPath(video.id)} tabindex="-1" aria-hidden="true"><Thumbnail {video} /></a>
      <div class="texts">
        {#if isRenaming}
          <input
            class="input"
            aria-label={m.edit_name()}
            maxlength={TITLE_CHARS_MAX}
            value={video.title}
            onkeydown={finishWithKey}
            onblur={(event) => rename(event.currentTarget.value)}
            {@attach (field) => field.select()}
          />
        {:else}
          <button class="title" type="button" bind:this={titleButton} onclick={onOpen} onkeydown={({ key }) => (isRenaming = key === 'F2')}>
            {title}
          </button>
        {/if}
        {#if video.state === 'failed'}
          <p class="state danger">
            <Icon icon={CircleAlert} small />
            <span>
              {#if edit}{edit === 'cuts' ? m.cut_failed() : m.replace_failed({ name: video.files?.replacement ?? '' })}{/if}
              {explainFailure(video) ?? (edit ? '' : m.home_failed())}
              <button class="link-button" type="button" onclick={() => changes.retry([video])}>{m.shell_try_again()}</button>
            </span>
          </p>
        {:else if isActive(video) && !video.live}
          {const left_ms = $derived(readyIn_ms(video))}
          <p class="state">
            <span class="ring" style:--value={Math.max(0.08, video.progress)}></span>
            {#if video.state === 'uploading'}{m.home_arriving()}
            {:else if edit}{edit === 'cuts' ? m.cut_state() : m.replace_state()}
            {:else if left_ms !== null}{(isPlayable(video) ? m.watch_more_in : m.watch_ready_in)({ time: formatAbout(left_ms) })}
            {:else}{isPlayable(video) ? m.watch_more_soon() : m.home_plays_soon()}{/if}
          </p>
        {/if}
        {#if about}<p class="about">{about}</p>{/if}
        <p class="about narrow">{who}</p>
      </div>
    </div>
  </td>
  <td class="who">
    <button class="cell-button" type="button" title={who} aria-label={m.studio_audience_of({ who, title })} onclick={onAudience}>
      <Icon icon={AUDIENCES[widestVisibility(video)].icon} small /><span class="names">{who}</span>
      <span class="hint"><Icon icon={ChevronDown} small /></span>
    </button>
  </td>
  <td class="date number muted">{showsRecording ? formatVideoDate(video) : formatAgo(video.created_at)}</td>
  <td class="size number muted">{formatBytes(video.original_bytes)}</td>
  <td class="more"><Menu label={m.shell_more_about({ title })} entries={menu}><Icon icon={EllipsisVertical} /></Menu></td>
</tr>

<style>
  .cell {
    display: flex;
    align-items: center;
    gap: 0.875rem;
    padding-block: var(--space-2);
  }

  .picture {
    flex: none;
    width: 6rem;
  }

  /* The row says this in words. */
  .picture :global(.soon) {
    gap: 0;
    font-size: 0;
  }

  .picture :global(.state) {
    display: none;
  }

  .picture :global(.duration) {
    right: 0.25rem;
    bottom: 0.25rem;
    height: 1.125rem;
    padding: 0 0.25rem;
    font-size: 0.6875rem;
  }

  /* Lets long texts end in an ellipsis inside a table cell. */
  .texts {
    flex: 1;
    width: 0;
  }

  .title,
  .names {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .title {
    display: block;
    max-width: 100%;
    min-height: 1.5rem;
    padding: 0;
    border: 0;
    background: none;
    font-weight: 600;
    text-align: left;
  }

  .title:hover {
    text-decoration: underline;
    text-underline-offset: 3px;
  }

  p {
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .state {
    display: flex;
    gap: 0.375rem;
    overflow-wrap: anywhere;
  }

  .state > :global(:first-child) {
    flex: none;
    width: 0.875rem;
    height: 0.875rem;
    margin-top: 0.1875rem;
  }

  .ring {
    color: var(--accent);
  }

  .danger {
    color: var(--danger);
  }

  .cell-button {
    max-width: 22rem;
  }

  .number {
    white-space: nowrap;
  }

  @container videos (width > 44rem) {
    .narrow {
      display: none;
    }
  }

  @media (pointer: coarse) {
    .cell :not(input) {
      -webkit-touch-callout: none;
      user-select: none;
    }

    .texts:has(input) {
      user-select: auto;
    }
  }
</style>
