/** The viewer's wish for descriptions, and the audio track that fits it. */

import { inLanguage } from '../../../api/captions/caption-names';
import { readChoice, saveChoice } from '../../../utilities/storage';
import type { AudioTrack } from '../controls/audio-tracks';

const KEY = 'tritontube-descriptions';

export class DescriptionChoice {
  isOn: boolean = $state(readChoice(KEY) === 'on');

  choose(isOn: boolean): void {
    this.isOn = isOn;
    saveChoice(KEY, isOn ? 'on' : null);
  }
}

export function isDescribed({ roles }: AudioTrack): boolean {
  return roles.includes('description');
}

/** Returns true if the viewer can change between audio with and without descriptions. */
export function hasDescribedAudio(tracks: AudioTrack[]): boolean {
  return tracks.some(isDescribed) && !tracks.every(isDescribed);
}

/** Returns the index of the track to change to, if possible in the same language. Returns null if the active one fits. */
export function audioToChoose(tracks: AudioTrack[], wantsDescriptions: boolean): number | null {
  const active = tracks.find((track) => track.active);
  if (!active || isDescribed(active) === wantsDescriptions) return null;
  const fitting = tracks.filter((track) => isDescribed(track) === wantsDescriptions);
  const best = inLanguage(fitting, active.language) ?? fitting[0];
  return best ? tracks.indexOf(best) : null;
}

/** iPhones speak only after a page has spoken during a tap, and a description comes later. */
export function unlockSpeech(): void {
  if (navigator.vendor.startsWith('Apple')) window.speechSynthesis?.speak(new SpeechSynthesisUtterance(''));
}
