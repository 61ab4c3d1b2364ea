<script lang="ts">
  import { Upload } from 'lucide';
  import { untrack } from 'svelte';
  import type { PosterChoice } from '../../api/library/captions-and-poster';
  import { explain, RequestFailed, type Explanation } from '../../api/problem';
  import { generationOf, type Video } from '../../api/video';
  import { followStoryboard, spreadFrames, type Storyboard } from '../../video/cards/storyboard';
  import StoryboardFrame from '../../video/cards/StoryboardFrame.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDuration } from '../../utilities/format';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { PICTURE_TYPES, smallPicture } from './small-picture';

  interface Props {
    video: Video;
    onChoose(choice: PosterChoice | null, generation?: number): Promise<void>;
    onDone(): void;
  }
  const { video, onChoose, onDone }: Props = $props();

  const FRAMES_MAX = 12;

  let storyboard: Storyboard | null = $state.raw(null);
  const address = $derived(video.playback?.storyboard);
  /** The version that the frames show. */
  let generation: number | undefined;
  const saving = new Attempt();
  let fileInput: HTMLInputElement | undefined = $state();

  $effect(() => {
    generation = untrack(() => generationOf(video));
    return address ? followStoryboard(address, (loaded) => (storyboard = loaded)) : undefined;
  });

  async function choose(choice: PosterChoice | null): Promise<void> {
    if (!(await saving.run(() => onChoose(choice, generation), explainPicture))) return;
    toaster.show(m.edit_text_saved());
    onDone();
  }

  async function upload(): Promise<void> {
    const file = fileInput?.files?.[0];
    if (!file || !fileInput) return;
    // Otherwise, nothing would happen if somebody chose the same file again.
    fileInput.value = '';
    await choose(await smallPicture(file));
  }

  function explainPicture(error: unknown): Explanation {
    const explanation = explain(error);
    if (!(error instanceof RequestFailed && [415, 422].includes(error.problem.status))) return explanation;
    return { ...explanation, what: m.edit_picture_refused(), why: null, todo: m.edit_picture_refused_hint() };
  }
</script>

<p class="muted">{m.edit_picture_hint()}</p>
{#if storyboard}
  <ul aria-busy={saving.busy}>
    {#each spreadFrames(storyboard.frames, FRAMES_MAX) as frame (frame.start_s)}
      <li>
        <button
          type="button"
          aria-label={m.edit_picture_at({ time: formatDuration(frame.start_s * 1000) })}
          disabled={saving.busy}
          onclick={() => void choose({ time_ms: Math.round(frame.start_s * 1000) })}
        >
          <span class="thumb"><StoryboardFrame {storyboard} {frame} /></span>
        </button>
      </li>
    {/each}
  </ul>
{/if}
{#if saving.error}<Notice error={saving.error} />{/if}
<div class="buttons">
  <input type="file" accept={PICTURE_TYPES.join()} hidden bind:this={fileInput} onchange={() => void upload()} />
  <button class="button primary" type="button" disabled={saving.busy} onclick={() => fileInput?.click()}>
    <Icon icon={Upload} />{saving.busy ? m.edit_saving() : m.edit_upload_picture()}
  </button>
  {#if video.playback?.poster_chosen}
    <button class="button" type="button" disabled={saving.busy} onclick={() => void choose(null)}>{m.edit_automatic_picture()}</button>
  {/if}
</div>

<style>
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(7rem, 1fr));
    gap: var(--space-2);
  }

  li button {
    display: block;
    width: 100%;
    padding: 0;
    border: 0;
    border-radius: var(--radius-m);
    background: none;
    cursor: pointer;
  }

  li button:hover:enabled {
    outline: 2px solid var(--accent);
    outline-offset: 2px;
  }

  li button:disabled {
    opacity: 0.6;
    cursor: default;
  }

  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }
</style>
