/** The entries of the settings menu. They load with the menu. */

import { AudioLines, Captions, Gauge, Sparkles, type IconNode } from 'lucide';
import { captionName } from '../../../api/captions/caption-names';
import type { Caption } from '../../../api/video';
import { formatNumber } from '../../../utilities/format';
import { m } from '../../../paraglide/messages';
import type { CaptionChoice } from '../captions/captions.svelte';
import { RATES, rememberSpeed, setSpeed } from '../device/speed';
import type { LiveEdge } from '../live/live-edge.svelte';
import type { PlayerState } from '../player-state.svelte';
import { audioTrackName, type AudioTrack } from './audio-tracks';
import type { Quality } from './quality';

export interface Setting {
  name: string;
  icon: IconNode;
  value: string;
  choices: { value: string; label: string; detail?: string }[];
  /** The current choice in words, if it is not the label. */
  shown?: string;
  onChoose(value: string): void;
}

/** The parts of a player that the menu shows and changes. */
export interface Adjustable {
  player: PlayerState;
  /** Null unless the video is live. */
  edge: LiveEdge | null;
  captions: Caption[];
  captionChoice: CaptionChoice;
  qualities: Quality[];
  /** The picked track, or null for automatic. */
  pickedQuality: number | null;
  audioTracks: AudioTrack[];
  onQuality(trackId: number | null): void;
  onAudio(index: number): void;
}

const AUTO = 'auto';
const OFF = 'off';

export function settingsOf(parts: Adjustable): Setting[] {
  return [
    speed(parts),
    ...(parts.qualities.length > 0 ? [quality(parts)] : []),
    ...(parts.audioTracks.length > 1 ? [audio(parts)] : []),
    ...(parts.captions.length > 0 ? [subtitles(parts)] : []),
  ];
}

function speed({ player, edge }: Adjustable): Setting {
  // A live player changes its rate to catch up, which is nobody's choice.
  const rate = edge?.isFollowing ? 1 : player.rate;
  return {
    name: m.player_speed(),
    icon: Gauge,
    value: String(rate),
    shown: formatRate(rate),
    choices: RATES.map((rate) => ({ value: String(rate), label: formatRate(rate) })),
    onChoose: (value) => {
      if (player.media) setSpeed(player.media, Number(value));
      // In a live video, people choose a speed only to catch up.
      if (!edge) rememberSpeed(Number(value));
    },
  };
}

function quality({ qualities, pickedQuality, onQuality }: Adjustable): Setting {
  const playing = qualities.find(({ active }) => active)?.label;
  return {
    name: m.player_quality(),
    icon: Sparkles,
    value: pickedQuality === null ? AUTO : String(pickedQuality),
    shown: pickedQuality === null && playing ? m.player_auto_now({ quality: playing }) : undefined,
    choices: [{ value: AUTO, label: m.player_auto() }, ...qualities.map(({ trackId, label }) => ({ value: String(trackId), label }))],
    onChoose: (value) => onQuality(value === AUTO ? null : Number(value)),
  };
}

function audio({ audioTracks, onAudio }: Adjustable): Setting {
  return {
    name: m.player_audio(),
    icon: AudioLines,
    value: String(audioTracks.findIndex((track) => track.active)),
    choices: audioTracks.map((track, index) => ({ value: String(index), label: audioTrackName(track, index) })),
    onChoose: (value) => onAudio(Number(value)),
  };
}

function subtitles({ captions, captionChoice }: Adjustable): Setting {
  return {
    name: m.player_captions(),
    icon: Captions,
    value: captionChoice.shown?.language ?? OFF,
    choices: [
      { value: OFF, label: m.player_off() },
      ...captions.map((caption) => ({ value: caption.language, label: captionName(caption), detail: caption.kind === 'captions' ? 'CC' : undefined })),
    ],
    onChoose: (value) => captionChoice.choose(value === OFF ? null : value),
  };
}

function formatRate(rate: number): string {
  return rate === 1 ? m.player_normal() : `${formatNumber(rate)}×`;
}
