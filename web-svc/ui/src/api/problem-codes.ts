/** The page's own texts for the codes in docs/reference/errors.md that people commonly meet. */

import { m } from '../paraglide/messages';

interface Texts {
  what: () => string;
  todo: () => string;
  /** True if the server's English text adds something, such as a limit. */
  showsDetail?: boolean;
}

export const CODE_TEXTS = new Map<string, Texts>([
  ['being-encoded', { what: m.errors_being_encoded, todo: m.errors_being_encoded_hint }],
  ['collection-full', { what: m.errors_collection_full, todo: m.errors_collection_full_hint, showsDetail: true }],
  ['discussion-closed', { what: m.errors_discussion_closed, todo: m.errors_discussion_closed_hint }],
  ['handle-taken', { what: m.errors_handle_taken, todo: m.errors_handle_taken_hint }],
  ['last-administrator', { what: m.people_only_admin, todo: m.people_only_admin_hint }],
  ['name-taken', { what: m.account_name_taken, todo: m.account_name_taken_hint }],
  ['older-service', { what: m.site_older_service, todo: m.errors_older_service_hint, showsDetail: true }],
  ['open-to-all', { what: m.errors_open_to_all, todo: m.errors_open_to_all_hint }],
  ['outdated-times', { what: m.errors_outdated_times, todo: m.errors_outdated_times_hint }],
  ['over-quota', { what: m.errors_over_quota, todo: m.errors_over_quota_hint, showsDetail: true }],
  ['queue-full', { what: m.errors_queue_full, todo: m.errors_queue_full_hint, showsDetail: true }],
  ['stream-in-use', { what: m.errors_stream_in_use, todo: m.errors_stream_in_use_hint }],
  ['tls-required', { what: m.account_needs_tls, todo: m.account_needs_tls_hint }],
  ['too-many-comments', { what: m.errors_too_many_comments, todo: m.errors_do_wait }],
]);
