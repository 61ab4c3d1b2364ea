<!-- The editor for captions and for descriptions. -->
<script lang="ts" module>
  /** Escape and the back button only leave the editor, which keeps its draft. */
  export type Ending = 'saved' | 'cancelled' | 'left';
</script>

<script lang="ts">
  import { Plus } from 'lucide';
  import { onMount, untrack } from 'svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { captionName, languageName } from '../../../api/captions/caption-names';
  import { pollVideo } from '../../../api/live';
  import { isActive } from '../../../api/video';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { formatDuration, formatPercent } from '../../../utilities/format';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { m } from '../../../paraglide/messages';
  import { PlayerState } from '../../../video/player/player-state.svelte';
  import { newDescription } from '../descriptions/slide-draft';
  import { WORDS } from '../text-words';
  import FindAndReplace from './FindAndReplace.svelte';
  import LineList from './LineList.svelte';
  import { addLines } from './model/caption-draft';
  import type { TextEditing } from './model/text-editing.svelte';
  import Preview from './Preview.svelte';
  import SlideTools from './SlideTools.svelte';

  interface Props {
    editing: TextEditing;
    start_s: number | undefined;
    onClose(ending: Ending): void;
  }
  const { editing, start_s, onClose }: Props = $props();

  const NEW_CAPTION_MS = 3_000;

  const formId = $props.id();
  const { path } = navigation;
  const saving = new Attempt();
  const player = new PlayerState();
  let open = $state(true);
  let ending: Ending = 'left';
  let preview: Preview | undefined = $state();
  let finder: FindAndReplace | undefined = $state();
  let list: LineList | undefined = $state();
  let found: ReadonlySet<string> | null = $state.raw(null);

  const { video, isGrowing, isOvertaken, lines } = $derived(editing);
  const { id, of, language } = $derived(editing.track);
  const { caption, generation } = $derived(editing.draft.version);
  /** A cut or a new file can become ready while the editor plays the video. */
  const mayChange = $derived(isGrowing || isActive(video));
  /** Players stop a few milliseconds before the position that was asked for. */
  const now_ms = $derived(player.time_s * 1000 + 5);
  const spoken = $derived(lines.filter(({ start_ms, end_ms }) => start_ms <= now_ms && now_ms < end_ms));
  const second_ms = $derived(Math.floor(Math.min(now_ms, (video.duration_ms ?? Infinity) - 1) / 1000) * 1000);

  onMount(() => {
    const first = start_s === undefined ? undefined : lines.findLast(({ start_ms }) => start_ms <= Math.round(start_s * 1000));
    if (first) void list?.focusLine(first.key);
  });

  $effect(() => {
    // The back button leads to another page.
    if (navigation.path !== path) open = false;
    if (!open && !saving.busy) untrack(() => onClose(ending));
  });

  $effect(() =>
    mayChange ? pollVideo(id, { onChange: (change) => (editing.video = change.video), onDeleted: () => undefined }) : undefined,
  );

  $effect(() => {
    if (isOvertaken) void untrack(() => editing.isUnsaved || saving.run(() => editing.catchUp()));
  });

  function add(): void {
    player.media?.pause();
    finder?.clear();
    const text = of === 'captions' ? { start_ms: second_ms, end_ms: second_ms + NEW_CAPTION_MS, text: '' } : newDescription(second_ms, '');
    editing.draft = addLines(editing.draft, [text]);
    void list?.focusLine([...editing.draft.edits.keys()].at(-1));
  }

  function save(event: SubmitEvent): void {
    event.preventDefault();
    if (saving.busy) return;
    void saving.run(async () => {
      if (!editing.isUnsaved || (await editing.save())) end('saved');
    });
  }

  function end(reason: Ending): void {
    ending = reason;
    open = false;
  }

  function warnBeforeClosing(event: BeforeUnloadEvent): void {
    editing.flush();
    if (editing.isUnsaved) event.preventDefault();
  }
</script>

<svelte:window onbeforeunload={warnBeforeClosing} />
<!-- Phones close a hidden page without another event. -->
<svelte:document onvisibilitychange={() => editing.flush()} />

<Dialog title={WORDS[of].edit({ name: caption ? captionName(caption) : languageName(language) })} {footer} bind:open>
  <!-- A change during the request would not be saved. -->
  <div class="text-editor" inert={saving.busy}>
    <div class="tools">
      {#if isOvertaken}
        <p class="notice" role="status">{m.edit_ad_overtaken()}</p>
      {:else if video.playable && video.playback && !video.live}
        <div class="screen" data-theme="dark">
          {#key generation}
            <Preview
              bind:this={preview}
              {video}
              playback={video.playback}
              {player}
              {start_s}
              text={spoken.map(({ text }) => text).join('\n')}
              onMissing={() => editing.renew()}
            />
          {/key}
        </div>
      {/if}
      <div class="buttons">
        {#if !isOvertaken}
          <button class="button number" type="button" onclick={add}>
            <Icon icon={Plus} />{m.edit_ad_add({ time: formatDuration(second_ms) })}
          </button>
        {/if}
        <SlideTools {editing} {formId} onDrafted={() => finder?.clear()} />
      </div>
      <FindAndReplace bind:this={finder} {editing} onFound={(keys) => (found = keys)} />
    </div>
    <form id={formId} onsubmit={save}>
      {#if lines.length === 0 && of === 'descriptions'}<p class="muted">{m.edit_ad_empty()}</p>{/if}
      <LineList bind:this={list} {editing} {found} {player} {now_ms} onPlay={preview?.playLine} />
    </form>
  </div>
</Dialog>

{#snippet footer()}
  {#if editing.news}
    <p class="notice warning" role="alert">{editing.news}</p>
  {:else if editing.isRestored}
    <p class="muted restored" role="status">{m.edit_text_restored()}</p>
  {/if}
  {#if !editing.isKept}<p class="notice warning" role="alert">{m.edit_text_not_kept()}</p>{/if}
  {#if isGrowing}
    <p class="notice">
      <span>
        <span role="alert">{m.edit_text_growing()}</span>
        {m.edit_text_growing_hint({ share: formatPercent(video.transcription?.progress ?? 0) })}
      </span>
    </p>
  {/if}
  {#if saving.error}<Notice error={saving.error} />{/if}
  <button class="button" type="button" onclick={() => end('cancelled')}>{m.edit_cancel()}</button>
  <!-- On iPhones, a field keeps the focus after a tap on a button, and a typed time would not count. -->
  <button class="button primary" type="submit" form={formId} disabled={saving.busy} onclick={({ currentTarget }) => currentTarget.focus()}>
    {#if saving.busy}{m.edit_saving()}{:else if isGrowing}{m.edit_save_and_stop()}{:else}{m.edit_save()}{/if}
  </button>
{/snippet}

<style>
  /* The search field and the buttons stay where they are while the list gets shorter. */
  :global(.dialog:has(.text-editor)) {
    height: 100dvh;
  }

  :global(.dialog-body:has(> .text-editor)) {
    flex: 1;
    padding-block: 0;
  }

  :global(.dialog-foot > .notice) {
    flex-basis: 100%;
  }

  .restored {
    flex: 1 1 18rem;
  }

  .text-editor,
  .tools {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
  }

  .tools {
    display: contents;
  }

  .screen {
    position: var(--sticky);
    z-index: 2;
    top: 0;
    flex: none;
    width: 100%;
    max-height: max(8rem, 22dvh);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-m);
    background: #000;
    color: var(--media-text);
    aspect-ratio: 16 / 9;
    contain: paint;
  }

  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }

  form {
    padding-bottom: var(--space-3);
    container: lines / inline-size;
  }

  /* The video stays in sight beside the lines. */
  @media (min-width: 44rem) {
    :global(.dialog:has(.text-editor)) {
      width: min(80rem, calc(100vw - 2rem));
    }

    .text-editor {
      display: grid;
      grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
      align-items: start;
      gap: var(--space-4);
    }

    .tools {
      position: sticky;
      top: 0;
      display: flex;
      max-height: 100cqh;
      /* Leaves room for the ring of the focus. */
      margin-inline: -0.25rem;
      padding: 0.25rem 0.25rem var(--space-4);
      overflow-y: auto;
    }

    .screen {
      position: static;
      max-height: none;
    }
  }

  @media (min-width: 44rem) and (min-height: 30.01rem) {
    :global(.dialog-body:has(> .text-editor)) {
      container-type: size;
    }
  }
</style>
