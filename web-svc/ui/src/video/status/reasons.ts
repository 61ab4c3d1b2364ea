/** The problems of a broadcast, and the reasons for its end or its refusal, in the person's language. Newer servers may know more kinds. */

import type { BroadcastReason } from '../../api/library/broadcasts';
import { m } from '../../paraglide/messages';

type Texts = Record<string, (() => string) | undefined>;

const PROBLEMS: Texts = {
  'no-signal': m.live_problem_no_signal,
  'slow-line': m.live_problem_slow_line,
  'slow-machine': m.live_problem_slow_machine,
  'slow-storage': m.live_problem_slow_storage,
  'slow-captions': m.live_problem_slow_captions,
  'no-captions': m.live_problem_no_captions,
};

const ENDS: Texts = {
  ended: m.live_end_ended,
  'sender-left': m.live_end_sender_left,
  changed: m.live_end_changed,
  'not-allowed': m.live_end_not_allowed,
  'too-long': m.live_end_too_long,
  'too-large': m.live_end_too_large,
  quota: m.live_end_quota,
  bitrate: m.live_end_bitrate,
  storage: m.live_end_storage,
  unreadable: m.live_end_unreadable,
};

const REFUSALS: Texts = {
  ended: m.live_refusal_ended,
  busy: m.live_refusal_busy,
  'video-codec': m.live_refusal_video_codec,
  'audio-codec': m.live_refusal_audio_codec,
  'no-media': m.live_refusal_no_media,
  'not-allowed': m.live_refusal_not_allowed,
  'server-limit': m.live_refusal_server_limit,
  quota: m.live_refusal_quota,
  bitrate: m.live_end_bitrate,
  unreadable: m.live_end_unreadable,
};

export function refusalText({ kind, message }: BroadcastReason): string {
  return REFUSALS[kind]?.() ?? message;
}

export function problemText({ kind, message }: BroadcastReason): string {
  return PROBLEMS[kind]?.() ?? message;
}

export function endText({ kind, message }: BroadcastReason): string {
  return ENDS[kind]?.() ?? message;
}
