/** The share of a video that counts for attendance. Only the server decides what is finished. */

import type { components } from '../../../api/schema';
import { m } from '../../../paraglide/messages';

type Schemas = components['schemas'];

export type OwnProgress = Schemas['OwnProgress'];
export type OwnShare = Schemas['OwnShare'];
export type AssignedVideo = Schemas['AssignedVideo'];

/** Names the version that a person has watched. Empty if the video has had only one file. */
export function describeVersion({ current_version: current }: AssignedVideo, watched?: Schemas['AttendedVideo']): string {
  if (!current || !watched) return '';
  const { version, outdated_version } = watched;
  if (!version) return outdated_version ? m.progress_outdated({ version: outdated_version, current }) : '';
  return version === current ? m.progress_version({ version }) : m.progress_other_version({ version, current });
}
