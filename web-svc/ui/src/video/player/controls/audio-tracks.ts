/** The names of audio tracks in the settings menu. Pure. */

import { languageName } from '../../../api/captions/caption-names';
import { m } from '../../../paraglide/messages';

export interface AudioTrack {
  active: boolean;
  language: string;
  label: string | null;
  roles: string[];
}

/** The language, then the title or purpose. Tracks without any of these get their number. */
export function audioTrackName({ language, label, roles }: AudioTrack, index: number): string {
  const spoken = language && language !== 'und' ? languageName(language) : '';
  const detail = roles.includes('description') ? m.player_audio_description() : label;
  if (!detail || detail === language) return spoken || m.player_audio_track({ number: index + 1 });
  return !spoken || detail.toLowerCase().includes(spoken.toLowerCase()) ? detail : `${spoken} (${detail})`;
}
