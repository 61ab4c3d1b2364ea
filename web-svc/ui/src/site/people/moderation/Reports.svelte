<!-- The open reports. An administrator removes their subject, or keeps it. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { restoreVideo } from '../../../api/client';
  import { isGone } from '../../../api/problem';
  import { listReports, removeReported, settleReport, type ContentReport } from '../../../api/site/taking-part';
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

  async function decide(decision: () => Promise<void>): Promise<void> {
    await attempt.run(async () => {
      try {
        await decision();
      } catch (error) {
        if (!isGone(error)) throw error;
        toaster.show(m.moderation_settled());
      }
      await load();
    });
  }

  async function remove({ id, video_id, comment_id, is_in_trash }: ContentReport): Promise<void> {
    await removeReported(id);
    if (comment_id) toaster.show(m.comments_told_deleted());
    // An undo must not publish a video that its owner had deleted.
    else if (is_in_trash) toaster.show(m.moderation_taken_down());
    else toaster.show(m.moderation_taken_down(), async () => void (await restoreVideo(video_id)));
  }
</script>

<section>
  <h2>{m.moderation_reports()}</h2>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  {#if reports?.length === 0}<p class="muted">{m.moderation_no_reports()}</p>{/if}
  <ul>
    {#each reports ?? [] as report (report.id)}
      {const { video_id, video_title, comment_id, comment_text, comment_author, reported_text, reporter, message } = $derived(report)}
      {const title = $derived(video_title || m.shell_untitled())}
      <li class="panel">
        <a href={report.is_in_trash ? '/trash' : watchPath(video_id) + (comment_id ? `?comment=${comment_id}` : '')}>
          {comment_id ? m.moderation_comment_on({ name: comment_author ?? '', title }) : title}
        </a>
        {#if comment_text}<blockquote dir="auto">{comment_text}</blockquote>{/if}
        {#if reported_text}
          <strong>{m.moderation_edited()}</strong>
          <blockquote dir="auto">{reported_text}</blockquote>
        {/if}
        {#if report.has_new_version}<strong>{m.moderation_new_version()}</strong>{/if}
        {#if report.is_in_trash}<p>{m.moderation_in_trash()}</p>{/if}
        <p class="muted">{m.moderation_reported_by({ name: reporter ?? '', ago: formatAgo(report.created_at) })}</p>
        {#if message}<p dir="auto">{message}</p>{/if}
        <div class="chips">
          <button class="button" type="button" disabled={attempt.busy} onclick={() => void decide(() => settleReport(report.id))}>
            {m.moderation_keep()}
          </button>
          <button class="button danger" type="button" disabled={attempt.busy} onclick={() => void decide(() => remove(report))}>
            {comment_id ? m.moderation_delete_comment() : m.moderation_take_down()}
          </button>
        </div>
      </li>
    {/each}
  </ul>
</section>
