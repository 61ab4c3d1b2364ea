<script lang="ts">
  import { CircleAlert, CircleCheck, FileX, Film, Layers, Link, Pause, Play, Share2, TriangleAlert, WifiOff, X, type IconNode } from 'lucide';
  import { AUDIENCES } from '../../api/library/audiences';
  import { explainFailure } from '../../api/problem';
  import { isPlayable, isTranscribing, readyIn_ms, thumbnailUrl, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import ProgressBar from '../../components/feedback/ProgressBar.svelte';
  import { formatAbout, formatBytes, formatBytesOf, formatPercent, formatRough } from '../../utilities/format';
  import { launch } from '../../utilities/routing/launch';
  import { watchPath } from '../../utilities/routing/route';
  import { frameOf } from './file-frame';
  import { m } from '../../paraglide/messages';
  import { widestVisibility } from '../../video/audience/reach';
  import { copyLink, shareVideo } from '../../library/sharing/share-video';
  import { whoCanWatch } from '../../video/audience/who-can-watch';
  import { homeOf, sharedOf } from './collect/destinations.svelte';
  import { timeLeft } from '../../video/file-sender/transfer';
  import type { UploadItem } from './upload-item.svelte';
  import UploadNotes from './UploadNotes.svelte';
  import { uploadQueue as queue } from './upload-queue.svelte';
  import { explainSetback, inOneLine } from '../../video/file-sender/upload-request';

  interface Props {
    item: UploadItem;
    isNext: boolean;
    isInLongList: boolean;
    isSelected: boolean;
    /** True if there are several files to select. */
    hasCheckbox: boolean;
    onSelect(event: MouseEvent): void;
    onToggle(): void;
    /** Its link was copied. */
    onCopied(): void;
    onChooseFile(): void;
    onRemove(): void;
  }
  const { item, isNext, isInLongList, isSelected, hasCheckbox, onSelect, onToggle, onCopied, onChooseFile, onRemove }: Props = $props();

  interface Status {
    text: string;
    tone?: 'good' | 'warning' | 'danger';
    icon?: IconNode;
  }

  const video = $derived(item.video);
  const title = $derived(item.draft.details.title || item.name);
  const hasFailed = $derived(video?.state === 'failed');
  const canRetry = $derived(hasFailed || (item.stage === 'stopped' && !item.isRefused));
  const home = $derived(homeOf(item));
  const shared = $derived(sharedOf(item));
  const audience = $derived(
    home && shared === home ? { name: home.title, icon: Layers } : { name: whoCanWatch(shared), icon: AUDIENCES[widestVisibility(shared)].icon },
  );
  const poster = $derived(thumbnailUrl(video?.playback));

  const status: Status = $derived.by(() => {
    const share = formatPercent(item.share);
    if (item.error) {
      return { text: inOneLine(item.error), tone: 'danger', icon: CircleAlert };
    }
    switch (item.stage) {
      case 'sending':
        if (item.setback) return { text: explainSetback(item.setback), tone: 'warning', icon: item.isOffline ? WifiOff : TriangleAlert };
        if (!item.id) return { text: m.upload_looking() };
        return { text: item.sent_bytes < item.size_bytes ? '' : m.upload_checking() };
      case 'paused':
        return { text: m.upload_paused({ share }) };
      case 'interrupted':
        return { text: interruptions[item.interruption]({ share }), tone: 'warning', icon: TriangleAlert };
      case 'received':
        return video ? processing(video) : { text: m.upload_arrived() };
      default: {
        const size = formatBytes(item.size_bytes);
        return { text: isNext ? m.upload_next({ size }) : m.upload_waiting({ size }) };
      }
    }
  });

  const interruptions = { closed: m.upload_closed, unreadable: m.upload_unreadable, 'not-begun': m.upload_not_begun };

  function processing(received: Video): Status {
    if (received.state === 'failed') {
      return { text: [m.upload_failed(), explainFailure(received)].filter(Boolean).join(' '), tone: 'danger', icon: CircleAlert };
    }
    if (item.awaitsPublishing && isPlayable(received)) return { text: m.upload_unpublished() };
    if (received.state === 'ready') return { text: isTranscribing(received) ? m.upload_ready_captions() : m.upload_ready(), tone: 'good', icon: CircleCheck };
    const left_ms = readyIn_ms(received) ?? item.processing_ms;
    if (received.state === 'queued' && left_ms !== null) return { text: m.watch_ready_in({ time: formatAbout(left_ms) }) };
    if (!isPlayable(received)) return { text: received.state === 'queued' ? m.upload_queued() : m.upload_soon() };
    const text = left_ms === null ? m.upload_playable() : m.upload_playable_in({ time: formatAbout(left_ms) });
    return { text, tone: 'good', icon: CircleCheck };
  }

  async function share(id: string): Promise<void> {
    await item.draft.save();
    await shareVideo(id);
  }

  /** From the file, until the server has a poster. */
  let picture: ImageBitmap | null = $state.raw(null);

  $effect(() => {
    const { file } = item;
    // Decoding each of many short clips would take longer than sending it.
    if (!file?.size || poster || isInLongList) return;
    const stop = new AbortController();
    void frameOf(file, stop.signal).then((frame) => (picture = frame));
    return () => stop.abort();
  });

  function paint(canvas: HTMLCanvasElement): void {
    if (!picture) return;
    canvas.width = picture.width;
    canvas.height = picture.height;
    canvas.getContext('2d')?.drawImage(picture, 0, 0);
  }
</script>

<li
  class={['file', status.tone, { selected: isSelected, lazy: isInLongList, 'with-text': item.stage === 'interrupted' || canRetry }]}
  data-video={item.id}
  data-stage={item.stage}
  data-state={video?.state}
>
  <span class="thumb">
    {#if poster}
      <img src={poster} alt="" />
    {:else if picture}
      <canvas {@attach paint}></canvas>
    {:else}
      <Icon icon={item.isRefused ? FileX : Film} />
    {/if}
    {#if hasCheckbox && !item.isRefused}
      <input class="check" type="checkbox" checked={isSelected} aria-label={m.upload_select({ title })} onchange={onToggle} />
    {/if}
  </span>
  <div class="text">
    {#if item.isRefused}
      <strong class="title">{item.name}</strong>
    {:else}
      <button class="title" type="button" aria-current={isSelected} onclick={onSelect}>{item.needsFile || hasFailed ? item.name : title}</button>
      <p class="audience" title={m.upload_audience({ name: whoCanWatch(shared) })}><Icon icon={audience.icon} small />{audience.name}</p>
    {/if}
    <p class="status number" role={item.stage === 'received' || status.tone ? 'status' : undefined}>
      {#if status.icon}<Icon icon={status.icon} small />{/if}
      {#if status.text}
        <span>{status.text}</span>
      {:else}
        {const left_ms = $derived(timeLeft(item.size_bytes - item.sent_bytes, item.bytes_per_s))}
        <span class="one-line">
          {formatBytesOf(item.sent_bytes, item.size_bytes)}
          {#if left_ms !== null} · {m.shell_left({ time: formatRough(left_ms) })}{/if}
          {#if item.bytes_per_s !== null}<span class="rate"> · {m.upload_rate({ size: formatBytes(item.bytes_per_s) })}</span>{/if}
        </span>
      {/if}
    </p>
    {#if item.stage === 'sending' || item.stage === 'paused' || (item.stage === 'interrupted' && item.id)}
      <ProgressBar label={title} share={item.share} />
    {:else if video && !hasFailed && video.state !== 'ready'}
      <ProgressBar label={title} share={video.progress} />
    {/if}
    <UploadNotes {item} />
  </div>
  <div class="actions">
    {#if item.stage === 'paused'}
      {@render action(Play, m.upload_continue(), () => queue.continue([item]))}
    {:else if item.stage === 'sending'}
      {@render action(Pause, m.upload_pause(), () => item.pause())}
    {/if}
    {#if item.stage !== 'received'}
      {@render action(X, item.isRefused ? m.upload_remove() : m.upload_cancel(), onRemove)}
    {/if}
    {#if item.stage === 'interrupted'}
      <button class="button" type="button" aria-label={m.upload_of({ action: m.upload_choose_again(), title })} onclick={onChooseFile}>
        {m.upload_choose_again()}
      </button>
    {:else if canRetry}
      <button class="button" type="button" onclick={() => (hasFailed ? void item.retryProcessing() : queue.continue([item]))}>
        {m.shell_try_again()}
      </button>
    {:else if item.id}
      {const id = $derived(item.id)}
      {#if video && isPlayable(video)}
        <a class="icon-button" href={watchPath(id)} title={m.upload_watch()} aria-label={m.upload_of({ action: m.upload_watch(), title })}><Icon icon={Play} /></a>
      {/if}
      {#if !launch.token}
        {@render action(Share2, m.home_share(), () => void share(id))}
        <button
          class="button copy-link"
          type="button"
          aria-label={m.upload_of({ action: m.upload_copy_link(), title })}
          onclick={() => {
            void copyLink({ ...shared, id }, () => void share(id));
            onCopied();
          }}
        >
          <Icon icon={Link} /><span>{m.upload_copy_link()}</span>
        </button>
      {/if}
    {/if}
  </div>
</li>

{#snippet action(icon: IconNode, name: string, run: () => void)}
  <button class="icon-button" type="button" title={name} aria-label={m.upload_of({ action: name, title })} onclick={run}><Icon {icon} /></button>
{/snippet}

<style>
  .file {
    position: relative;
    display: grid;
    grid-template-columns: 7rem minmax(0, 1fr) auto;
    align-items: center;
    gap: 0.25rem 1rem;
    padding: 0.625rem;
    border-radius: var(--radius-l);
    transition: background var(--fast);
  }

  .file:not(.selected):hover {
    background: var(--fill);
  }

  .lazy {
    content-visibility: auto;
    contain-intrinsic-block-size: auto 4rem;
  }

  .selected {
    background: var(--accent-soft);
  }

  .thumb {
    display: grid;
    place-items: center;
    color: var(--text-muted);
  }

  .danger .thumb {
    background: var(--danger-soft);
    color: var(--danger);
  }

  canvas {
    position: absolute;
    width: 100%;
    height: 100%;
    object-fit: cover;
  }

  .check {
    position: absolute;
    z-index: 1;
    top: 0.375rem;
    left: 0.375rem;
  }

  /* A larger target around it. */
  .check::before {
    position: absolute;
    inset: -0.75rem;
    content: '';
  }

  /* The background shows which one is selected. Boxes are for several. */
  @media (hover: hover) {
    :global(ul:not(.several)) .file:not(:hover, :focus-within) .check,
    .file:not(:hover, :focus-within) .check:not(:checked) {
      opacity: 0;
    }
  }

  .title {
    display: block;
    max-width: 100%;
    padding: 0;
    overflow: hidden;
    border: 0;
    background: none;
    font-weight: 600;
    text-align: left;
    text-overflow: ellipsis;
    white-space: nowrap;
    unicode-bidi: plaintext;
  }

  /* The whole row is clickable. */
  button.title::after {
    position: absolute;
    inset: 0;
    border-radius: inherit;
    content: '';
  }

  button.title:focus-visible {
    outline: none;
  }

  button.title:focus-visible::after {
    outline: 2px solid var(--accent);
    outline-offset: -2px;
  }

  .audience {
    display: flex;
    align-items: center;
    gap: 0.375rem;
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .status {
    display: flex;
    gap: 0.375rem;
    margin: 0.125rem 0 0.5rem;
    color: var(--text-muted);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }

  .text > :last-child {
    margin-bottom: 0;
  }

  .status :global(.icon) {
    margin-top: 0.125rem;
  }

  .one-line {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .good .status :global(.icon) {
    color: var(--accent);
  }

  .danger .status {
    color: var(--danger);
  }

  .warning .status {
    color: var(--warning);
  }

  .warning :global(.progress::before) {
    background: var(--warning);
  }

  .actions {
    position: relative;
    display: flex;
    align-items: center;
    gap: 0.25rem;
  }

  /* Beside the details, names need the room. */
  @container files (max-width: 37.99rem) {
    .copy-link {
      gap: 0;
      width: var(--control);
      padding: 0;
    }

    .copy-link:not(:hover) {
      background: transparent;
    }

    .copy-link > span,
    .rate {
      display: none;
    }
  }

  @container sheet (max-width: 39.99rem) {
    .file {
      grid-template-columns: 5.5rem minmax(0, 1fr) auto;
      gap: 0.25rem 0.75rem;
      margin-inline: -0.625rem;
    }

    /* The details have the others. */
    .actions > .icon-button:not(:last-child, :has(+ .copy-link)),
    .copy-link {
      display: none;
    }

    /* The reason needs the room. */
    .danger {
      grid-template-columns: 2.5rem minmax(0, 1fr) auto;
    }

    .with-text .text,
    .with-text .actions {
      grid-column: 2 / -1;
    }

    .with-text .actions {
      margin-top: 0.25rem;
    }
  }
</style>
