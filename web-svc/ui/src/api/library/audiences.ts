/** The audiences of a video, from the largest to the smallest, with the same names and icons on every page. */

import { Globe, Link, Lock, Users, type IconNode } from 'lucide';
import { m } from '../../paraglide/messages';
import { session } from '../session.svelte';
import type { SharedWith, Video, Visibility } from '../video';

interface Audience {
  name(): string;
  explanation(): string;
  icon: IconNode;
}

export const AUDIENCES: Record<Visibility, Audience> = {
  public: { name: m.sharing_public, explanation: m.sharing_public_hint, icon: Globe },
  unlisted: { name: m.sharing_unlisted, explanation: m.sharing_unlisted_hint, icon: Link },
  internal: { name: m.sharing_internal, explanation: m.sharing_internal_hint, icon: Users },
  private: {
    name: () => (session.open ? m.sharing_only_me() : m.sharing_private()),
    explanation: () => (session.open ? m.sharing_only_me_hint() : m.sharing_private_hint()),
    icon: Lock,
  },
};

/** The choice of people who can watch one video. It can be sent as a change of the video. */
export interface AudienceChoice {
  visibility: Visibility;
  /** Counts if the video is private. Other audiences keep it, for the day when the video is private again. */
  shared_with: SharedWith;
}

export function audienceOf(video: Pick<Video, 'visibility' | 'shared_with'>): AudienceChoice {
  return { visibility: video.visibility, shared_with: video.shared_with ?? { users: [], groups: [] } };
}

/** The server may list the people in another order. */
export function isSameAudience(a: AudienceChoice, b: AudienceChoice): boolean {
  const text = ({ visibility, shared_with }: AudienceChoice): string =>
    JSON.stringify([visibility, shared_with.users.toSorted(), shared_with.groups.toSorted()]);
  return text(a) === text(b);
}

export function audienceName(visibility: Visibility): string {
  return AUDIENCES[visibility].name();
}
