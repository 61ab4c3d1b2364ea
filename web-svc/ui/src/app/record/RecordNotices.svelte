<!-- Everything that keeps a recording from starting or from reaching the server. -->
<script lang="ts">
  import { TriangleAlert } from 'lucide';
  import type { Snippet } from 'svelte';
  import { explain } from '../../api/problem';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { formatAbout, formatBytes } from '../../utilities/format';
  import { launch } from '../../utilities/routing/launch';
  import { loginPath, watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { keepInTab, readInTab } from '../../site/lti/tab-storage';
  import { LEFT_BROADCAST_KEY, recorder } from './recorder.svelte';
  import { BYTES_PER_MS_MAX } from './recording.svelte';

  /** The page mentions the person's space if it may not last this long. */
  const SPACE_WARNING_MS = 2 * 3_600_000;
  /** The page mentions the connection if this much of the recording is waiting. */
  const BACKLOG_WARNING_MS = 15_000;
  /** Some browsers record without an error, but deliver no data. The others have delivered two pieces by this time. */
  const NO_DATA_WARNING_MS = 7_000;

  const leftBroadcast = readInTab(LEFT_BROADCAST_KEY);
  keepInTab(LEFT_BROADCAST_KEY, null);

  const { recording } = $derived(recorder);
  const upload = $derived(recording?.upload);
  const error = $derived(recording?.refusal ?? recorder.capture.error ?? recorder.error);
  const status = $derived(upload?.setback?.problem.status);
  const waiting_bytes = $derived(upload ? upload.recorded_bytes - upload.sent_bytes : 0);
  const isBehind = $derived(recording?.stage !== 'refused' && waiting_bytes > BACKLOG_WARNING_MS * BYTES_PER_MS_MAX);

  const space_ms = $derived.by(() => {
    const { quota_bytes = null, used_bytes = 0 } = session.user ?? {};
    return quota_bytes === null ? Infinity : Math.max(0, quota_bytes - used_bytes) / BYTES_PER_MS_MAX;
  });

  const delay = $derived.by(() => {
    if (status === 401) return m.record_signed_out();
    if (status === 0) return m.record_offline();
    if (upload?.setback) return explain(upload.setback).what;
    return isBehind ? m.record_slow() : null;
  });
</script>

{#if error}
  {#if recording?.partId}
    <Notice {error}><a class="button" href={watchPath(recording.partId)}>{m.record_watch_part()}</a></Notice>
  {:else}
    <Notice {error} />
  {/if}
{/if}
{#if leftBroadcast && !recording}
  {#snippet link()}
    <div class="actions"><a class="button" href={watchPath(leftBroadcast)}>{m.upload_watch()}</a></div>
  {/snippet}
  {@render warning(m.live_left(), m.live_left_hint(), link)}
{/if}
{#if !recording && space_ms < SPACE_WARNING_MS}
  {@render warning(space_ms > 0 ? m.record_little_space({ time: formatAbout(space_ms) }) : m.record_no_space(), m.upload_quota_hint())}
{/if}
{#if recording && delay}
  {const hint = $derived(
    recording.stage === 'discarding' ? m.record_discard_waits() : recording.isBroadcast ? m.live_keep_open() : m.record_keep_open(),
  )}
  {@render warning(delay, hint, delayActions)}
{/if}
{#if recording?.isRunning}
  {#if upload?.recorded_bytes === 0 && recording.elapsed_ms > NO_DATA_WARNING_MS}
    {@render warning(m.record_no_data(), m.record_no_data_hint())}
  {/if}
  {#each recorder.lost as device (device)}
    {@render warning(device === 'camera' ? m.record_camera_lost() : m.record_microphone_lost(), m.record_lost_hint())}
  {/each}
{/if}
{#if upload && upload.earlierIds.length > 0}{@render warning(m.record_new_link(), m.record_new_link_hint())}{/if}

{#snippet delayActions()}
  <div class="actions">
    {#if status === 401 && !launch.token}<a class="button" href={loginPath('/record')} target="_blank">{m.shell_sign_in()}</a>{/if}
    {#if recording?.stage !== 'discarding'}
      <button class="button" type="button" onclick={() => void recording?.saveFile()}>{m.record_save_file()}</button>
      <span class="muted number">{m.record_waiting({ size: formatBytes(waiting_bytes) })}</span>
    {/if}
  </div>
{/snippet}

{#snippet warning(what: string, todo: string, actions?: Snippet)}
  <div class="notice warning">
    <Icon icon={TriangleAlert} />
    <div>
      <div role="alert">
        <strong>{what}</strong>
        <p>{todo}</p>
      </div>
      {@render actions?.()}
    </div>
  </div>
{/snippet}

<style>
  .actions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-3);
    margin-top: var(--space-3);
  }

  .actions:empty {
    display: none;
  }
</style>
