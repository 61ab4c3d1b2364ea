<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { canBeCut, DESCRIPTION_CHARS_MAX, TITLE_CHARS_MAX, type Video, type VideoPatch } from '../../api/video';
  import Thumbnail from '../../video/cards/Thumbnail.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import TagsField from '../../components/fields/TagsField.svelte';
  import TimeField from '../../components/fields/TimeField.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatBytes } from '../../utilities/format';
  import { cutPath, editPath, watchPath } from '../../utilities/routing/route';
  import { connection } from '../../api/offline/connection.svelte';
  import { forgetDetails, keepDetails, unsentDetails } from '../../api/offline/unsent-details';
  import { m } from '../../paraglide/messages';
  import { whoCanWatch } from '../../video/audience/who-can-watch';
  import { reportFailure, type VideoChanges } from './video-changes';

  interface Props {
    /** Create the panel anew for another video. */
    video: Video;
    changes: VideoChanges;
    knownTags: string[];
    onChoose(part: 'audience' | 'collection'): void;
  }
  const { video, changes, knownTags, onChoose }: Props = $props();

  const PAUSE_MS = 600;

  const [first, saver] = untrack(() => [video, changes] as const);
  const attempt = new Attempt();
  /** The edits that the server does not have yet. */
  let unsaved: VideoPatch = $state.raw({});
  let hasSaved = $state(false);
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** Saves follow each other, so that an older text cannot arrive last. */
  let queue: Promise<unknown> = Promise.resolve();

  /** The server trims texts, which must not remove a space while somebody types. */
  let typed: { title?: string; description?: string } = $state({});
  const shown = $derived({ ...video, ...unsaved });
  const size = $derived(video.width ? `, ${video.width} × ${video.height}` : '');

  $effect(() => () => {
    clearTimeout(timer);
    queue.then(send).catch(reportFailure);
  });

  onMount(() => {
    const unsent = unsentDetails(first);
    // Only the edit page can show both versions of a conflict.
    if (unsent && !unsent.isOutdated) change(unsent.texts);
    return connection.whenBack(save);
  });

  function change(patch: VideoPatch): void {
    unsaved = { ...unsaved, ...patch };
    keepDetails(first.id, { title: unsaved.title ?? video.title, description: unsaved.description ?? video.description }, video);
    hasSaved = false;
    clearTimeout(timer);
    timer = setTimeout(save, PAUSE_MS);
  }

  function type(field: keyof typeof typed, text: string): void {
    typed[field] = text;
    // A video cannot be without a title.
    if (field === 'description' || text.trim()) change({ [field]: text });
  }

  function save(): void {
    queue = queue.then(() => attempt.run(send));
  }

  async function send(): Promise<void> {
    const sent = unsaved;
    if (Object.keys(sent).length === 0) return;
    await saver.save([first], () => sent);
    if (unsaved !== sent) return;
    [unsaved, hasSaved] = [{}, true];
    forgetDetails(first.id);
  }
</script>

<div class="form">
  <a href={watchPath(video.id)}><span class="visually-hidden">{m.studio_watch()}</span><Thumbnail {video} large /></a>
  <label class="field">
    {m.edit_name()}
    <input
      class="input"
      maxlength={TITLE_CHARS_MAX}
      value={typed.title ?? shown.title}
      oninput={(event) => type('title', event.currentTarget.value)}
      onblur={() => (typed = {})}
    />
  </label>
  <label class="field">
    {m.edit_description()}
    <textarea
      class="input"
      rows="3"
      maxlength={DESCRIPTION_CHARS_MAX}
      value={typed.description ?? shown.description}
      oninput={(event) => type('description', event.currentTarget.value)}
      onblur={() => (typed = {})}></textarea>
  </label>
  <TagsField tags={shown.tags ?? []} suggestions={knownTags} onChange={(tags) => change({ tags })} />
  <TimeField
    label={m.studio_recorded()}
    hint={m.studio_recorded_hint()}
    value={shown.recorded_at}
    onChange={(recorded_at) => change({ recorded_at })}
  />
  <TimeField
    label={m.studio_available()}
    hint={m.studio_available_hint()}
    value={shown.available_from}
    onChange={(available_from) => change({ available_from })}
  />
  <TimeField
    label={m.ends_field()}
    hint={m.ends_video_hint()}
    value={shown.available_until ?? null}
    onChange={(available_until) => change({ available_until })}
  />
  {#if attempt.error}
    <Notice error={attempt.error}><button class="button" type="button" onclick={save}>{m.shell_try_again()}</button></Notice>
  {/if}
  <dl>
    <dt>{m.sharing_who()}</dt>
    <dd><button class="link-button" type="button" onclick={() => onChoose('audience')}>{whoCanWatch(video)}</button></dd>
    <dt>{m.studio_collection()}</dt>
    <dd>
      <button class="link-button" type="button" onclick={() => onChoose('collection')}>{video.home?.title ?? m.studio_move()}</button>
    </dd>
    <dt>{m.edit_captions()}</dt>
    <dd>
      <a class="link-button" href="{editPath(video.id)}#captions">
        {video.captions.map(({ language }) => language).join(', ') || m.edit_add_captions()}
      </a>
    </dd>
    <dt>{m.studio_original()}</dt>
    <dd>{formatBytes(video.original_bytes)}{size}</dd>
    {#if video.files && !video.live}
      <dt>{m.replace_title()}</dt>
      <dd>
        {#if canBeCut(video)}<a class="link-button" href={cutPath(video.id)}>{m.cut_title()}</a><br />{/if}
        <a class="link-button" href="{editPath(video.id)}#file">{m.replace_choose()}</a>
      </dd>
    {/if}
  </dl>
  <p class="muted" role="status">{hasSaved ? m.edit_saved() : m.studio_saves_itself()}</p>
</div>

<style>
  .form {
    gap: var(--space-4);
  }

  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: baseline;
    gap: var(--space-2) var(--space-4);
    padding-top: var(--space-4);
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  dl,
  p {
    font-size: var(--text-s);
  }

  dt {
    color: var(--text-muted);
  }

  dd button {
    text-align: left;
    white-space: normal;
  }
</style>
