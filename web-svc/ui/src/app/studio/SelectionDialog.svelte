<script lang="ts" module>
  export type VideoPart = 'audience' | 'tags' | 'owner';
</script>

<script lang="ts">
  import { untrack } from 'svelte';
  import { foldedName, type Sharee } from '../../api/accounts/accounts';
  import { audienceOf } from '../../api/library/audiences';
  import type { Video } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import ListCheckbox from '../../components/fields/ListCheckbox.svelte';
  import TagsField from '../../components/fields/TagsField.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import DownloadField, { downloadPatch, downloadsOf } from '../../library/sharing/DownloadField.svelte';
  import { m } from '../../paraglide/messages';
  import PickField from '../../video/audience/PickField.svelte';
  import Audience from '../../video/audience/Audience.svelte';
  import { audiencePatch, commonAudience, type VideoChanges } from './video-changes';

  interface Props {
    videos: Video[];
    part: VideoPart;
    changes: VideoChanges;
    /** The tags of all videos of the person. */
    knownTags: string[];
    onClose(): void;
  }
  const { videos, part, changes, knownTags, onClose }: Props = $props();

  const TITLES = { audience: m.sharing_who, tags: m.studio_tags, owner: m.studio_give };

  const selected = untrack(() => videos);
  const count = selected.length;
  const formerAudience = commonAudience(selected);
  const allDownloads = [...new Set(selected.map(downloadsOf))];
  const formerDownloads = allDownloads.length === 1 ? (allDownloads[0] ?? null) : null;
  const lentCount = selected.filter((video) => video.loans?.length).length;
  const hasTag = (video: Video, tag: string): boolean => video.tags.some((other) => foldedName(other) === foldedName(tag));
  const allTags = [...new Set(selected.flatMap((video) => video.tags))];
  const commonTags = (selected[0]?.tags ?? []).filter((tag) => selected.every((video) => hasTag(video, tag)));
  const partialTags = allTags.filter((tag) => !selected.every((video) => hasTag(video, tag)));

  const formId = $props.id();
  const attempt = new Attempt();
  let open = $state(true);
  let audience = $state.raw(formerAudience);
  let downloads = $state(formerDownloads);
  let tags = $state.raw(commonTags);
  let removedTags: string[] = $state([]);
  let owner: Sharee | null = $state.raw(null);

  $effect(() => {
    if (!open) onClose();
  });

  async function save(): Promise<void> {
    const text = m.studio_changed({ count });
    if (part === 'audience') {
      const ofDownloads = downloads && downloads !== formerDownloads ? downloadPatch(downloads) : null;
      await changes.saveWithUndo(
        selected,
        (video) => ({ ...audiencePatch(video, formerAudience, audience), ...ofDownloads }),
        (video) => ({ ...audienceOf(video), ...(ofDownloads && downloadPatch(downloadsOf(video))) }),
        text,
      );
    } else if (part === 'tags') {
      const patch = { add_tags: tags, remove_tags: [...commonTags, ...removedTags].filter((tag) => !tags.includes(tag)) };
      await changes.saveWithUndo(
        selected,
        () => patch,
        (video) => ({ tags: video.tags }),
        text,
      );
    } else if (owner) {
      await changes.give(selected, owner.name, owner.label);
    }
    open = false;
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(save);
  }
</script>

<Dialog title={TITLES[part]()} bind:open>
  <form id={formId} class="form" onsubmit={submit}>
    <p class="muted">{count === 1 ? selected[0]?.title : m.studio_videos({ count })}</p>
    {#if part === 'audience'}
      <Audience
        value={audience}
        home={selected.every(({ collection }) => collection === selected[0]?.collection) ? selected[0]?.home : null}
        onChange={(value) => (audience = value)}
      />
      {#if !audience.visibility}<p class="muted">{m.studio_mixed()}</p>{/if}
      {#if selected.some((video) => video.home)}<p class="muted">{m.studio_collection_adds()}</p>{/if}
      <DownloadField videos={selected} bind:value={downloads} />
    {:else if part === 'tags'}
      <TagsField {tags} suggestions={knownTags} onChange={(next) => (tags = next)} />
      {#if partialTags.length > 0}
        <fieldset class="field">
          <legend>{m.studio_remove_partial_tags()}</legend>
          {#each partialTags as tag (tag)}
            <label class="check-row"><ListCheckbox value={tag} among={partialTags} bind:chosen={removedTags} />{tag}</label>
          {/each}
        </fieldset>
      {/if}
    {:else}
      <PickField
        label={m.studio_new_owner()}
        accepts={({ kind, name }) => kind === 'person' && name !== session.user?.name}
        onPick={(person) => (owner = person)}
      >
        {#if owner}<span class="badge">{owner.label}</span>{/if}
      </PickField>
      <p>{session.isAdmin ? m.studio_give_hint() : `${m.studio_give_hint()} ${m.studio_give_final()}`}</p>
      {#if lentCount > 0}<div class="notice warning"><div>{m.loans_give_videos({ count: lentCount })}</div></div>{/if}
    {/if}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={formId} disabled={attempt.busy || (part === 'owner' && !owner)}>
      {m.shell_save()}
    </button>
  {/snippet}
</Dialog>

<style>
  p,
  .field > .check-row {
    font-weight: 400;
    overflow-wrap: anywhere;
  }
</style>
