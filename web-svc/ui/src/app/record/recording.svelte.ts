/** One recording, from the click on Start until it has become a video. */

import { deleteUpload, getVideo } from '../../api/client';
import { getBroadcastStatus } from '../../api/library/broadcasts';
import { explain, RequestFailed, type Explanation } from '../../api/problem';
import type { Visibility } from '../../api/video';
import { endText } from '../../video/status/reasons';
import { SliceUpload, type BroadcastSetup } from './slice-upload.svelte';
import { formatDuration } from '../../utilities/format';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import type { VideoDraft } from '../upload-page/video-draft.svelte';
import { startClock } from './capture/clock';
import { explanation } from './capture/devices';
import { chooseType } from './container';
import { hasStatus, LiveUpload, type UploadEvents } from './live-upload.svelte';

/** `finishing` sends the rest. A `refused` recording has ended early, and stays until the person has read why. */
export type Stage = 'recording' | 'paused' | 'finishing' | 'discarding' | 'refused';

/**
 * Each piece is one request, and a crash loses at most one piece. Shorter ones would load the server, which writes up to 8 MiB again with
 * each request.
 */
const PIECE_MS = 3_000;
const TICK_MS = 250;
/** A still screen has few frames, and the server can begin to decode only at keyframes. */
const KEYFRAME_MS = 4_000;
/** The pieces of a broadcast add to its delay, and another server can take it over only at a keyframe. */
const LIVE = { piece_ms: 500, keyframe_ms: 2_000 };
const VIDEO_BITS_PER_S = 3_000_000;
const AUDIO_BITS_PER_S = 128_000;
export const BYTES_PER_MS_MAX = (VIDEO_BITS_PER_S + AUDIO_BITS_PER_S) / 8_000;
/** The server refuses videos of more than 12 hours. */
const DURATION_MAX_MS = (12 * 60 - 1) * 60_000;

const STAGE_NAMES = {
  recording: m.record_recording,
  paused: m.record_paused,
  finishing: m.record_saving,
  discarding: m.record_discarding,
  refused: m.record_not_saved,
};

interface Setup {
  stream: MediaStream;
  draft: VideoDraft;
  /** The title if the person has typed none. */
  title: string;
  collection: string | undefined;
  /** Null unless people watch while it is recorded. */
  broadcast: BroadcastSetup | null;
  /** The devices are no longer needed. */
  onStopped(): void;
  /** `id` is null if the recording was discarded. */
  onEnded(id: string | null): void;
}

export class Recording {
  stage: Stage = $state('recording');
  elapsed_ms: number = $state(0);
  refusal: Explanation | null = $state.raw(null);
  /** The video with the part that arrived before the refusal. */
  partId: string | null = $state(null);
  readonly upload: LiveUpload | SliceUpload;
  readonly isBroadcast: boolean;

  readonly #recorder: MediaRecorder;
  readonly #setup: Setup;
  readonly #extension: string;
  #counted_ms = 0;
  #stopClock = (): void => undefined;

  private constructor(setup: Setup) {
    const { stream, draft, broadcast } = setup;
    const mimeType = chooseType(stream);
    const options = { mimeType, videoBitsPerSecond: VIDEO_BITS_PER_S, audioBitsPerSecond: AUDIO_BITS_PER_S };
    const videoKeyFrameIntervalDuration = broadcast ? LIVE.keyframe_ms : KEYFRAME_MS;
    this.#recorder = new MediaRecorder(stream, Object.assign(options, { videoKeyFrameIntervalDuration }));
    this.isBroadcast = broadcast !== null;
    this.#setup = setup;
    this.#extension = mimeType?.includes('mp4') ? 'mp4' : 'webm';
    const events: UploadEvents = {
      metadata: () => ({
        filename: `recording.${this.#extension}`,
        title: this.#title,
        visibility: draft.details.visibility,
        collection: setup.collection ?? '',
        released: 'false',
      }),
      check: requireDraft,
      onCreated: (id, { title, visibility }) => {
        draft.detach();
        if (!broadcast?.stream) draft.attach(id, { title, visibility: visibility as Visibility });
      },
      onUnreadable: () => {
        this.refusal ??= explanation(m.record_no_memory(), m.record_no_memory_hint());
        this.stop();
      },
      onDone: (id) => (this.refusal ? this.#refuse(this.refusal, id) : this.#end(id)),
      onDiscarded: () => this.#end(null),
      onRefused: (error, id) => {
        // If the first piece was unreadable, the server can only say that the file is empty.
        const cause = this.upload.recorded_bytes === 0 ? this.refusal : null;
        this.#refuse(cause ?? explainRefusal(error), id);
        if (broadcast && id && hasStatus(error, [409])) void this.#explainEnd(id);
      },
    };
    this.upload = broadcast ? new SliceUpload(events, broadcast) : new LiveUpload(events);
  }

  /** Records only after the server has agreed, so that nobody talks in vain. */
  static async start(setup: Setup): Promise<Recording> {
    const recording = new Recording(setup);
    await recording.upload.create();
    recording.#record();
    return recording;
  }

  /** True until the person stops. */
  get isRunning(): boolean {
    return this.stage === 'recording' || this.stage === 'paused';
  }

  get stageName(): string {
    if (this.isBroadcast && this.stage === 'recording') return m.live_badge();
    return this.isBroadcast && this.stage === 'refused' ? m.live_ended_short() : STAGE_NAMES[this.stage]();
  }

  /** The length so far, in whole seconds. */
  get time(): string {
    return formatDuration(this.elapsed_ms - (this.elapsed_ms % 1000));
  }

  pause(): void {
    if (this.stage !== 'recording' || this.isBroadcast) return;
    this.#recorder.requestData();
    this.#recorder.pause();
    this.#enter('paused');
  }

  resume(): void {
    if (this.stage !== 'paused') return;
    this.#recorder.resume();
    this.#enter('recording');
  }

  stop(): void {
    if (this.isRunning) this.#halt('finishing');
  }

  discard(): void {
    this.#halt('discarding');
    this.upload.discard();
  }

  /** Forgets a refused recording. The server keeps the part that it has. */
  close(): void {
    this.#end(null);
  }

  async saveFile(): Promise<void> {
    const { recorded_bytes } = this.upload;
    const file = await this.upload.file();
    if (file.size < recorded_bytes) toaster.show(m.record_file_has_gap());
    const link = document.createElement('a');
    link.href = URL.createObjectURL(file);
    link.download = `${this.#title}.${this.#extension}`;
    link.click();
    // The browser may first ask for a folder.
    setTimeout(() => URL.revokeObjectURL(link.href), 600_000);
  }

  get #title(): string {
    return this.#setup.draft.details.title.trim() || this.#setup.title;
  }

  #record(): void {
    this.#stopClock = startClock(TICK_MS, () => {
      this.#count();
      if (this.elapsed_ms >= DURATION_MAX_MS) this.stop();
      this.upload.tick();
    });
    this.#recorder.ondataavailable = ({ data }) => this.upload.add(data);
    // The recorder also stops by itself: after an error, or when all its tracks have ended.
    this.#recorder.onstop = () => {
      this.stop();
      this.upload.finish();
    };
    this.#counted_ms = performance.now();
    try {
      this.#recorder.start(this.isBroadcast ? LIVE.piece_ms : PIECE_MS);
    } catch (error) {
      this.upload.discard();
      throw error;
    }
  }

  #count(): void {
    const now_ms = performance.now();
    if (this.stage === 'recording') this.elapsed_ms += now_ms - this.#counted_ms;
    this.#counted_ms = now_ms;
  }

  #enter(stage: Stage): void {
    this.#count();
    this.stage = stage;
  }

  #halt(stage: Stage): void {
    const wasRunning = this.isRunning;
    this.#enter(stage);
    if (!wasRunning) return;
    if (this.#recorder.state !== 'inactive') this.#recorder.stop();
    this.#setup.onStopped();
  }

  #refuse(refusal: Explanation, id: string | null): void {
    this.#halt('refused');
    this.refusal = refusal;
    this.partId = id;
  }

  async #explainEnd(id: string): Promise<void> {
    this.refusal = explanation(m.live_ended(), m.live_unsent_hint());
    const end = (await getBroadcastStatus(id).catch(() => null))?.end;
    if (end) this.refusal = { ...this.refusal, why: endText(end) };
  }

  #end(id: string | null): void {
    this.#stopClock();
    this.#setup.onEnded(id);
  }
}

/** During an upgrade, an older web service may have created the upload. It ignores `released`, and would publish the recording. */
async function requireDraft(id: string): Promise<void> {
  try {
    const video = await getVideo(id);
    if (video.audience?.withheld !== 'draft') throw new RequestFailed({ type: 'about:blank', title: '', status: 503 });
  } catch (error) {
    await deleteUpload(id).catch(() => undefined);
    throw error;
  }
}

function explainRefusal(error: unknown): Explanation {
  const todo = m.record_refused_hint();
  if (hasStatus(error, [507])) return explanation(m.record_no_space(), todo);
  if (hasStatus(error, [413])) return explanation(m.record_too_large(), todo);
  if (hasStatus(error, [404, 410])) return explanation(m.record_deleted(), todo);
  if (hasStatus(error, [422])) return { ...explain(error), what: m.record_unusable(), todo: m.record_unusable_hint() };
  return { ...explain(error), todo };
}
