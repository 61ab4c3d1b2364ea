/** The devices and the recording of this tab. They live as long as the tab, so that a recording goes on while people look at other pages. */

import { changeVideo } from '../../api/client';
import { explain, type Explanation } from '../../api/problem';
import { regionalLocale } from '../../utilities/format';
import { navigation } from '../../utilities/routing/navigation.svelte';
import { watchPath } from '../../utilities/routing/route';
import { session } from '../../api/session.svelte';
import { readChoice, saveChoice } from '../../utilities/storage';
import { toaster } from '../../utilities/toast.svelte';
import { m } from '../../paraglide/messages';
import { keepInTab } from '../../site/lti/tab-storage';
import { destinations } from '../upload-page/collect/destinations.svelte';
import { VideoDraft } from '../upload-page/video-draft.svelte';
import { keepScreenOn } from '../../video/file-sender/wake-lock';
import { Capture } from './capture/capture.svelte';
import { explanation, type Device } from './capture/devices';
import { hasStatus } from './live-upload.svelte';
import { recordingStatus } from './recording-status.svelte';
import { Recording } from './recording.svelte';

const LIVE_CAPTIONS_KEY = 'tritontube-live-captions';
/** Holds the id of the broadcast that a reload of this tab has ended. */
export const LEFT_BROADCAST_KEY = 'tritontube-left-broadcast';

class Recorder {
  readonly capture = new Capture((device) => this.#onLost(device));
  draft: VideoDraft = $state.raw(new VideoDraft(''));
  recording: Recording | null = $state.raw(null);
  collection: string | undefined = $state();
  /** The stream on which the next broadcast is sent. */
  liveStream: string | undefined = $state();
  /** True if the person has come to go live, and not to record. */
  isForLive: boolean = $state(false);
  /** True if the next broadcast turns its comments on. */
  takesQuestions: boolean = $state(false);
  isAllowingQuestions: boolean = $state(false);
  /** True if the next broadcast gets live captions. Undefined leaves it to the stream, and otherwise means off. */
  liveCaptions: boolean | undefined = $state();
  isStarting: boolean = $state(false);
  /** The reason why the last recording did not start. */
  error: Explanation | null = $state.raw(null);
  /** The devices without which the recording goes on. */
  lost: Device[] = $state.raw([]);
  /** The page finishes its fields before the start, and returns false if one is not complete. */
  completeDetails: (() => Promise<boolean> | undefined) | undefined;

  /** Applies the address that was opened during the last recording, so that the next one cannot keep its audience. */
  #prepareNext: (() => void) | undefined;

  /** Begins with new details. If a recording is under way, that happens after its end. */
  prepare(collection: string | undefined, liveStream: string | undefined, live: boolean): void {
    const isBusy = this.recording !== null || this.isStarting;
    this.#prepareNext = isBusy ? () => this.prepare(collection, liveStream, live) : undefined;
    if (isBusy) return;
    this.liveStream = liveStream;
    this.isForLive = live || liveStream !== undefined;
    this.takesQuestions = live && !liveStream && session.hasAccount;
    this.liveCaptions = !liveStream && readChoice(LIVE_CAPTIONS_KEY) ? true : undefined;
    this.error = null;
    this.draft = new VideoDraft('');
    this.chooseCollection(collection);
  }

  /** A video in a collection begins with the collection's audience alone. People watch a broadcast at once, so it never begins wide. */
  chooseCollection(collection: string | undefined): void {
    this.collection = collection;
    if (collection || this.isForLive) this.draft.becomePrivate();
  }

  /** The device remembers the choice, except on a stream, which has its own setting. */
  chooseLiveCaptions(areOn: boolean): void {
    this.liveCaptions = areOn;
    if (!this.liveStream) saveChoice(LIVE_CAPTIONS_KEY, areOn ? 'on' : null);
  }

  /** Switches the preview off. */
  leave(): void {
    if (!this.recording && !this.isStarting) this.capture.close();
  }

  async start(kind: 'recording' | 'broadcast'): Promise<void> {
    if ((await this.completeDetails?.()) === false) return;
    const { capture, draft, collection } = this;
    const broadcast = kind === 'broadcast' ? { stream: this.liveStream, live_captions: this.liveCaptions } : null;
    if (!capture.stream || this.recording || this.isStarting) return;
    capture.sound?.wake();
    this.isStarting = true;
    this.error = null;
    this.lost = [];
    const time = new Intl.DateTimeFormat(regionalLocale(), { dateStyle: 'medium', timeStyle: 'short' }).format();
    const title = broadcast ? m.live_default_title({ time }) : m.record_default_title({ time });
    try {
      const events = { onStopped: () => capture.close(), onEnded: (id: string | null) => void this.#end(draft, id) };
      if (broadcast) await capture.repeatFrames();
      const { stream } = capture;
      if (stream) this.recording = await Recording.start({ stream, draft, title, collection, broadcast, ...events });
      // A device has gone while the server was asked.
      if (capture.stream !== stream) this.recording?.discard();
      else if (this.takesQuestions) void this.#allowQuestions();
    } catch (error) {
      this.error = hasStatus(error, [507]) ? explanation(m.record_no_space(), m.upload_quota_hint()) : explain(error);
    }
    this.isStarting = false;
    if (!this.recording) this.#prepareNext?.();
    if (navigation.route.page !== 'record') this.leave();
  }

  async #allowQuestions(): Promise<void> {
    const id = this.recording?.upload.id;
    // The page offers the switch only if the collection has its comments off.
    if (!id || (this.collection && destinations.get(this.collection)?.allow_comments)) return;
    this.isAllowingQuestions = true;
    // After a failure, the page says that comments are off, and offers to turn them on.
    await changeVideo(id, { allow_comments: true }).catch(() => undefined);
    this.isAllowingQuestions = false;
  }

  #onLost(device: Device): void {
    if (!this.recording) return this.capture.release(device);
    const isMainPicture = device === 'screen' || device === this.capture.source;
    if (isMainPicture) this.recording.stop();
    else this.lost = [...this.lost, device];
  }

  async #end(draft: VideoDraft, id: string | null): Promise<void> {
    if (id) await draft.save();
    else draft.detach();
    const hasNewLink = Boolean(this.recording?.upload.earlierIds.length);
    const saved = this.recording?.isBroadcast ? m.live_saved() : m.record_saved();
    this.recording = null;
    if (!id) return this.#prepareNext?.();
    if (navigation.route.page !== 'record') {
      return toaster.offer(hasNewLink ? m.record_new_link() : saved, m.upload_watch(), () => navigation.go(watchPath(id)));
    }
    navigation.replace(watchPath(id));
    if (hasNewLink) toaster.show(m.record_new_link());
  }
}

export const recorder = new Recorder();

addEventListener('beforeunload', (event) => {
  if (recorder.recording) event.preventDefault();
});
addEventListener('pagehide', () => {
  const { recording } = recorder;
  recording?.upload.leave();
  if (recording?.isBroadcast && recording.isRunning) keepInTab(LEFT_BROADCAST_KEY, recording.upload.id);
});

// Lives as long as the recorder.
$effect.root(() => {
  $effect(() => {
    const { recording } = recorder;
    const isLive = recording?.stage === 'recording';
    recordingStatus.label = recording && (isLive ? recording.time : recording.stageName);
    recordingStatus.isLive = isLive;
  });
  $effect(() => (recorder.recording ? keepScreenOn() : undefined));
});
