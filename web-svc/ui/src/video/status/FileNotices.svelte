<script lang="ts">
  import { Info, MapPin } from 'lucide';
  import { changeVideo } from '../../api/client';
  import { cancelReplacement, chooseSound } from '../../api/library/editing';
  import { isMendedSound, noticesOf, pendingEdit, type Video } from '../../api/video';
  import StopReason from './StopReason.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDuration } from '../../utilities/format';
  import { tell } from '../../utilities/tell';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
    onChange?: (video: Video) => void;
  }
  const { video, onChange }: Props = $props();

  const TEXTS: Record<string, ((inputs: { time: string }) => string) | undefined> = {
    location: m.watch_notice_location,
    'password-bypassed': m.watch_notice_password_bypassed,
    'picture-subtitles': m.watch_notice_picture_subtitles,
    'unreadable-subtitles': m.watch_notice_unreadable_subtitles,
    'broadcast-captions': m.watch_notice_broadcast_captions,
    spherical: m.watch_notice_spherical,
    'video-track-left-out': m.watch_notice_video_track_left_out,
    'audio-track-left-out': m.watch_notice_audio_track_left_out,
    'high-frame-rate': m.watch_notice_high_frame_rate,
    interlaced: m.watch_notice_interlaced,
    'channels-left-out': m.watch_notice_channels_left_out,
    'sound-partly-quiet': m.watch_notice_sound_partly_quiet,
    'sound-partly-one-sided': m.watch_notice_sound_partly_one_sided,
    'sound-drowned': m.watch_notice_sound_drowned,
    'sound-raised': m.watch_notice_sound_raised,
    'sound-centred': m.watch_notice_sound_centred,
    'sound-track-changed': m.watch_notice_sound_track_changed,
    'sound-as-recorded': m.watch_notice_sound_as_recorded,
    'sound-pending': m.watch_notice_sound_pending,
    recovered: m.watch_notice_recovered,
    waiting: m.watch_notice_waiting,
    'failed-edit': m.watch_notice_failed_edit,
    'missed-file': m.watch_notice_missed_file,
    'lost-original': m.watch_notice_lost_original,
    'lost-addition': m.watch_notice_lost_addition,
  };
  const WARNINGS = [
    'location',
    'password-bypassed',
    'recovered',
    'failed-edit',
    'missed-file',
    'stopped',
    'lost-original',
    'lost-addition',
  ];

  const attempt = new Attempt();
  let latest = $derived(video);
  // Only the original has the location. The page has one text for all notices of a kind.
  const notices = $derived(
    new Map(
      noticesOf(latest)
        .filter(({ kind }) => kind !== 'location' || (latest.allow_download && latest.offer_original))
        .map((notice) => [notice.kind, notice]),
    ),
  );

  /** One button undoes all mending. */
  const lastMended = $derived([...notices.keys()].findLast(isMendedSound));

  async function changeSound(): Promise<void> {
    latest = await chooseSound(video.id, lastMended === undefined);
    onChange?.(latest);
  }

  async function discardFile(): Promise<void> {
    latest = await cancelReplacement(video.id);
    onChange?.(latest);
  }

  async function withdrawOriginal(): Promise<void> {
    latest = await changeVideo(video.id, { offer_original: false });
    tell(m.watch_told_original_withdrawn());
    onChange?.(latest);
  }

  async function release(): Promise<void> {
    const changed = await changeVideo(video.id, { released: true });
    tell(m.watch_told_shown());
    onChange?.(changed);
  }
</script>

{#if notices.size > 0}
  <ul aria-label={m.watch_notices()}>
    {#each notices as [kind, { message, at_ms }] (kind)}
      <li class={['notice', { warning: WARNINGS.includes(kind) }]}>
        <Icon icon={kind === 'location' ? MapPin : Info} />
        <div>
          {#if kind === 'stopped'}<StopReason id={video.id} {message} />{:else}{TEXTS[kind]?.({ time: formatDuration(at_ms) }) ??
              message}{/if}
        </div>
        {#if kind === 'location'}
          <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(withdrawOriginal)}>
            {m.watch_withdraw_original()}
          </button>
        {:else if (kind === lastMended || kind === 'sound-as-recorded') && pendingEdit(video) !== 'file'}
          <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(changeSound)}>
            {kind === lastMended ? m.watch_sound_undo() : m.watch_sound_mend()}
          </button>
        {:else if kind === 'missed-file'}
          <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(discardFile)}>
            {m.watch_discard_file()}
          </button>
        {:else if kind === 'recovered' && pendingEdit(video)}
          <div>{m.collections_release_later()}</div>
        {:else if kind === 'recovered'}
          <button class="button primary" type="button" disabled={attempt.busy} onclick={() => void attempt.run(release)}>
            {m.collections_release()}
          </button>
        {/if}
      </li>
    {/each}
  </ul>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
{/if}

<style>
  ul {
    display: grid;
    gap: var(--space-2);
    margin: var(--space-3) 0;
    padding: 0;
  }

  li {
    align-items: center;
  }
</style>
