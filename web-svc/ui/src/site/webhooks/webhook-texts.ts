/** The texts for the codes of webhooks. */

import type { Delivery, Webhook } from '../../api/site/webhooks';
import { m } from '../../paraglide/messages';

export const EVENT_TYPES: Record<string, () => string> = {
  'video.ready': m.webhooks_video_ready,
  'video.failed': m.webhooks_video_failed,
  'video.deleted': m.webhooks_video_deleted,
  'captions.ready': m.webhooks_captions_ready,
  'hand_in.received': m.webhooks_hand_in_received,
  'live.started': m.webhooks_live_started,
  'live.ended': m.webhooks_live_ended,
  'comment.created': m.webhooks_comment_created,
};

export function describeDelivery({ delivered, status, error }: Delivery): string {
  if (status) {
    if (delivered) return m.webhooks_delivered({ status });
    return status >= 300 && status < 400 ? m.webhooks_redirected({ status }) : m.webhooks_refused({ status });
  }
  if (error === 'address-not-allowed') return m.webhooks_not_allowed();
  return error === 'timeout' ? m.webhooks_timeout() : m.webhooks_no_connection();
}

export function describePause({ pause_reason }: Webhook): string {
  if (pause_reason === 'gone') return m.webhooks_paused_gone();
  return pause_reason === 'restored' ? m.webhooks_paused_restored() : m.webhooks_paused_hint();
}
