<!-- Shows below the player how much of the video counts. -->
<script lang="ts">
  import { request } from '../../../api/client';
  import { attendanceOf, type Video } from '../../../api/video';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import { followReports } from './follow-reports';
  import ShareLabel from './ShareLabel.svelte';
  import type { OwnShare } from './shares';

  const { video, player }: { video: Video; player: PlayerState } = $props();

  let share = $state.raw<OwnShare | null>(null);
  const address = $derived(video.live ? undefined : attendanceOf(video)?.report);
  const generation = $derived(video.playback?.generation);
  const missing_s = $derived((share?.missing_from_ms ?? 0) / 1000);

  $effect(() => {
    if (!address || generation === undefined) return;
    const path = address;
    let isFinished = false;
    return followReports(async (signal) => {
      if (isFinished) return;
      try {
        const loaded = (await (await request(path, { signal })).json()) as OwnShare;
        share = loaded;
        isFinished = loaded.finished;
      } catch {
        // The former share stays, and the next report asks again.
      }
    });
  });
</script>

{#if share}
  <div>
    <ShareLabel {share} />
    {#if !share.finished && (player.ended || (player.paused && share.watched.percent > 0))}
      <button class="link-button" type="button" onclick={() => player.playFrom(missing_s)}>{m.progress_play_missing()}</button>
    {/if}
  </div>
{/if}

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 var(--space-3);
    min-height: inherit;
    padding-inline: var(--space-3);
    font-size: var(--text-s);
  }

  button {
    min-height: inherit;
  }
</style>
