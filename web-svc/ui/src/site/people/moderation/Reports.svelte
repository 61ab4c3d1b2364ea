<!-- The open reports. An administrator removes their subject, or keeps it. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { deleteVideo, restoreVideo } from '../../../api/client';
  import { deleteComment } from '../../../api/library/comments';
  import { listReports, settleReport, type ContentReport } from '../../../api/site/taking-part';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { formatAgo } from '../../../utilities/format';
  import { watchPath } from '../../../utilities/routing/route';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';

  const attempt = new Attempt();
  let reports: ContentReport[] | undefined = $state.raw();

  onMount(() => attempt.load(load));

  async function load(): Promise<void> {
    reports = await listReports();
  }

  async function settle({ id }: ContentReport): Promise<void> {
    try {
      await settleReport(id);
    } finally {
      // Another administrator may have been quicker.
      await load();
    }
  }

  async function remove(report: ContentReport): Promise<void> {
    const { video_id, video_title, comment_id } = report;
    if (comment_id) {
      await deleteComment(video_id, comment_id);
      toaster.show(m.comments_told_deleted());
    } else {
      await deleteVideo(video_id);
      toaster.show(m.home_deleted({ title: video_title ?? '' }), async () => void (await restoreVideo(video_id)));
    }
    await settle(report);
  }
</script>

<section>
  <h2>{m.moderation_reports()}</h2>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  {#if reports?.length === 0}<p class="muted">{m.moderation_no_reports()}</p>{/if}
  <ul>
    {#each reports ?? [] as report (report.id)}
      {const { video_id, video_title, comment_id, comment_text, comment_author, reporter, message } = $derived(report)}
      {const isGone = $derived(video_title === null || (comment_id !== null && comment_text === null))}
      <li class="panel">
        {#if isGone}
          <p>{m.moderation_gone()}</p>
        {:else if comment_id}
          <a href="{watchPath(video_id)}?comment={comment_id}">
            {m.moderation_comment_on({ name: comment_author ?? '', title: video_title ?? '' })}
          </a>
          <blockquote dir="auto">{comment_text}</blockquote>
        {:else}
          <a href={watchPath(video_id)}>{video_title || m.shell_untitled()}</a>
        {/if}
        <p class="muted">{m.moderation_reported_by({ name: reporter ?? '', ago: formatAgo(report.created_at) })}</p>
        {#if message}<p dir="auto">{message}</p>{/if}
        <div class="chips">
          <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(() => settle(report))}>
            {isGone ? m.shell_done() : m.moderation_keep()}
          </button>
          {#if !isGone}
            <button class="button danger" type="button" disabled={attempt.busy} onclick={() => void attempt.run(() => remove(report))}>
              {comment_id ? m.moderation_delete_comment() : m.moderation_delete_video()}
            </button>
          {/if}
        </div>
      </li>
    {/each}
  </ul>
</section>
