import type { Video } from '../../api/video';
import { m } from '../../paraglide/messages';

/** The sender and the assignment of a handed-in video. Empty for other videos. A typed name must not look like an account. */
export function originOf({ hand_in }: Pick<Video, 'hand_in'>): string {
  if (!hand_in) return '';
  const { from: name, was_signed_in, assignment } = hand_in;
  const sender = name && !was_signed_in ? m.collections_sender_typed({ name }) : name;
  return [sender, assignment].filter(Boolean).join(' · ');
}
