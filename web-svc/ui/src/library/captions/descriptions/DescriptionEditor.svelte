<!-- The content of the caption editor for descriptions. Unlike captions, they are added and moved, so the video plays beside them. -->
<script lang="ts">
  import { Plus } from 'lucide';
  import { onMount, tick, type Snippet } from 'svelte';
  import { getVideo } from '../../../api/client';
  import { explain } from '../../../api/problem';
  import type { Video } from '../../../api/video';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { formatDuration } from '../../../lib/format';
  import { m } from '../../../paraglide/messages';
  import { PlayerState } from '../../../video/player/player-state.svelte';
  import { addText, type Draft } from '../caption-draft';
  import { readTexts, type TimedText } from '../caption-texts';
  import DescriptionRow from './DescriptionRow.svelte';
  import DraftButton from './DraftButton.svelte';
  import { newDescription } from './slide-draft';

  interface Props {
    video: Video;
    language: string;
    draft: Draft;
    formId: string;
    /** True if a newer version of the video plays. Its times must not mix with those of the draft. */
    isOvertaken: boolean;
    /** Shows the other person's text for the cue with this key. */
    dispute: Snippet<[string]>;
    onSubmit(event: SubmitEvent): void;
  }
  let { video = $bindable(), language, draft = $bindable(), formId, isOvertaken, dispute, onSubmit }: Props = $props();

  const player = new PlayerState();
  // Most of the editor's weight would be the player, which captions do not need.
  const previewModule = import('./Preview.svelte');
  let list: HTMLElement | undefined = $state();
  let result = $state('');

  const generation = $derived(draft.version.generation);
  const saved = $derived(readTexts(draft.file).map(({ key, start_ms }, index) => ({ key, start_ms, index, isAdded: false })));
  const added = $derived(draft.added.map(({ key, start_ms }, index) => ({ key, start_ms, index, isAdded: true })));
  /** A moved text keeps its row until it is saved, so that no field jumps away while somebody types. */
  const rows = $derived([...saved, ...added].sort((a, b) => a.start_ms - b.start_ms));
  type Row = (typeof rows)[number];

  /** Whole seconds, as the player shows them and as people type them. */
  const playing_ms = $derived(Math.floor(Math.min(player.time_s * 1000, (video.duration_ms ?? Infinity) - 1) / 1000) * 1000);

  // A draft from an earlier visit knows only the video of that time.
  onMount(() => void renewAddresses());

  function textOf({ index, isAdded }: Row): string {
    return (isAdded ? draft.added[index]?.text : draft.texts[index]) ?? '';
  }

  function type({ index, isAdded }: Row, text: string): void {
    const cue = isAdded ? draft.added[index] : undefined;
    if (cue) cue.text = text;
    else draft.texts[index] = text;
  }

  function startOf({ key, start_ms }: Row): number {
    return draft.starts_ms[key] ?? start_ms;
  }

  function move({ key, start_ms }: Row, to_ms: number): void {
    // The field shows no fractions of a second, which the former time may have.
    const isBack = formatDuration(to_ms) === formatDuration(start_ms);
    const others = Object.entries(draft.starts_ms).filter(([other]) => other !== key);
    draft.starts_ms = Object.fromEntries(isBack ? others : [...others, [key, to_ms]]);
  }

  async function add(): Promise<void> {
    player.media?.pause();
    const key = addText(draft, newDescription(playing_ms, ''));
    await tick();
    list?.querySelector<HTMLElement>(`[data-key="${key}"] textarea`)?.focus();
  }

  function addDrafted(texts: TimedText[], message: string): void {
    for (const text of texts) addText(draft, text);
    result = message;
  }

  function show(time_ms: number): void {
    if (player.media) player.media.currentTime = time_ms / 1000;
  }

  async function renewAddresses(): Promise<boolean> {
    const latest = await getVideo(video.id).catch(() => null);
    if (latest) video = latest.video;
    return Boolean(latest?.video.playback);
  }
</script>

<div class="describing">
  {#if isOvertaken}
    <p class="notice" role="status">{m.edit_ad_overtaken()}</p>
  {:else}
    <div class="tools">
      {#if video.playable && video.playback && !video.live}
        <div class="screen" data-theme="dark">
          {#await previewModule then { default: Preview }}
            {#key generation}<Preview {video} playback={video.playback} {player} onMissing={renewAddresses} />{/key}
          {:catch error}
            <Notice error={explain(error)} />
          {/await}
        </div>
      {/if}
      <div class="buttons">
        <button class="button number" type="button" data-focus onclick={() => void add()}>
          <Icon icon={Plus} />{m.edit_ad_add({ time: formatDuration(playing_ms) })}
        </button>
        <DraftButton {video} {language} described_ms={() => rows.filter((row) => textOf(row).trim()).map(startOf)} onDrafted={addDrafted} />
      </div>
    </div>
  {/if}
  <form id={formId} onsubmit={onSubmit}>
    <p class="muted" role="status">{result || (rows.length === 0 ? m.edit_ad_empty() : '')}</p>
    <ol bind:this={list}>
      {#each rows as row (row.key)}
        <li data-key={row.key}>
          <DescriptionRow
            {language}
            isAdded={row.isAdded}
            duration_ms={isOvertaken ? Infinity : (video.duration_ms ?? Infinity)}
            bind:start_ms={() => startOf(row), (to_ms) => move(row, to_ms)}
            bind:text={() => textOf(row), (text) => type(row, text)}
            onShow={player.media ? () => show(startOf(row)) : null}
            onDrop={() => draft.added.splice(row.index, 1)}
          />
          {@render dispute(row.key)}
        </li>
      {/each}
    </ol>
  </form>
</div>

<style>
  .describing,
  .tools,
  ol {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-items: start;
    gap: var(--space-3);
  }

  .screen {
    position: relative;
    overflow: hidden;
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-l);
    background: #000;
    color: var(--media-text);
    aspect-ratio: 16 / 9;
  }

  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }

  p:not(:empty) {
    margin-bottom: var(--space-3);
  }

  /* The video stays in sight beside the texts. */
  @media (min-width: 60rem) {
    :global(.dialog:has(> .dialog-body > .describing)) {
      width: min(68rem, calc(100vw - 2rem));
    }

    .describing {
      grid-template-columns: repeat(2, minmax(0, 1fr));
      gap: var(--space-5);
    }

    .tools {
      position: var(--sticky);
      top: 0;
    }
  }
</style>
