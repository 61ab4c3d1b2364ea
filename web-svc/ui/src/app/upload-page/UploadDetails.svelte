<script lang="ts">
  import { DESCRIPTION_CHARS_MAX, TITLE_CHARS_MAX } from '../../api/video';
  import CopyField from '../../components/fields/CopyField.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Audience from '../../video/audience/Audience.svelte';
  import { OTHER_DEVICES_GUIDE, whoCanOpen } from '../../library/sharing/share-video';
  import FileNotices from '../../video/status/FileNotices.svelte';
  import { homeOf, sharedOf } from './collect/destinations.svelte';
  import TagsField from '../../components/fields/TagsField.svelte';
  import PublishStep from './PublishStep.svelte';
  import type { UploadItem } from './upload-item.svelte';
  import type { Details } from './video-draft.svelte';

  interface Props {
    /** At least one. Changes apply to all of them. */
    items: UploadItem[];
  }
  const { items }: Props = $props();

  const drafts = $derived(items.map((item) => item.draft));
  const single = $derived(items.length === 1 ? items[0] : null);
  const home = $derived(items.map(homeOf).find(Boolean));
  const error = $derived(drafts.find((draft) => draft.error)?.error ?? null);
  const link = $derived(single?.id ? new URL(watchPath(single.id), location.origin).href : '');
  const description = $derived(common('description'));
  const audience = $derived({ visibility: common('visibility'), shared_with: common('shared_with') ?? { users: [], groups: [] } });

  /** The value that all selected videos have, or null. */
  function common<Key extends keyof Details>(key: Key): Details[Key] | null {
    const [first, ...others] = drafts.map((draft) => draft.details[key]);
    return first !== undefined && others.every((value) => value === first) ? first : null;
  }

  function change(part: Partial<Details>): void {
    for (const draft of drafts) draft.change(part);
  }

  /** Several videos may differ in the other part. */
  function changeAudience(next: typeof audience): void {
    if (next.visibility && next.visibility !== audience.visibility) change({ visibility: next.visibility });
    if (next.shared_with !== audience.shared_with) change({ shared_with: next.shared_with });
  }
</script>

<div class="details">
  {#if error}<Notice {error} />{/if}
  {#if single}
    <p class="hint">{m.upload_details_file({ name: single.name })}</p>
    <label class="field">
      {m.upload_name()}
      <input
        class="input"
        maxlength={TITLE_CHARS_MAX}
        value={single.draft.details.title}
        oninput={(event) => change({ title: event.currentTarget.value })}
        onblur={() => single.draft.restoreEmptyTitle()}
      />
    </label>
  {/if}
  {#if single?.video}<FileNotices video={single.latest ?? single.video} />{/if}
  {#if !launch.token}
    {#if home}<p class="hint">{m.collect_decides({ title: home.title })}</p>{/if}
    <Audience value={audience} {home} onChange={changeAudience} />
  {/if}
  <label class="field">
    {m.upload_description()}
    <textarea
      class="input"
      rows="2"
      maxlength={DESCRIPTION_CHARS_MAX}
      placeholder={description === null ? m.upload_mixed() : m.upload_description_hint()}
      value={description ?? ''}
      oninput={(event) => change({ description: event.currentTarget.value })}
    ></textarea>
  </label>
  {#if single}<TagsField tags={single.draft.details.tags} onChange={(tags) => change({ tags })} />{/if}
  <PublishStep {items} />
  <!-- The list has its own button for the link, so the link may be below the edge of small windows. -->
  {#if single && !launch.token}
    <div>
      <CopyField label={m.upload_link()} value={link} />
      <p class="hint">{whoCanOpen(sharedOf(single))}{#if single.video?.state !== 'ready'}{' '}{m.upload_link_hint()}{/if}</p>
      {#if session.open}<a href={OTHER_DEVICES_GUIDE}>{m.sharing_let_others_in()}</a>{/if}
    </div>
  {/if}
</div>

<style>
  .details {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: var(--space-4);
  }

  textarea {
    min-height: 0;
  }

  .hint {
    margin-top: 0.375rem;
    color: var(--text-muted);
    font-size: var(--text-s);
  }
</style>
