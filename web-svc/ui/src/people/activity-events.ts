/** The texts for changes that have a more exact name than their kind. They follow the name of the person. */

import { m } from '../paraglide/messages';

export const EVENTS: Record<string, (() => string) | undefined> = {
  'collection-audience-changed': m.people_activity_collection_audience_changed,
  'collection-editors-changed': m.people_activity_collection_editors_changed,
  'collection-deleted': m.people_activity_collection_deleted,
  'collection-link-created': m.people_activity_collection_link_created,
  'collection-link-ended': m.people_activity_collection_link_ended,
  'hand-in-link-created': m.people_activity_hand_in_link_created,
  'hand-in-link-ended': m.people_activity_hand_in_link_ended,
  'attendance-started': m.people_activity_attendance_started,
  'attendance-stopped': m.people_activity_attendance_stopped,
  'links-handed-over': m.people_activity_links_handed_over,
  'owner-changed': m.people_activity_owner_changed,
  'video-moved-in': m.people_activity_video_moved_in,
  'video-moved-out': m.people_activity_video_moved_out,
  'video-scheduled': m.people_activity_video_scheduled,
  'video-released': m.people_activity_video_released,
  'person-imported': m.people_activity_person_imported,
  'groups-changed': m.people_activity_groups_changed,
  'group-created': m.people_activity_group_created,
  'group-renamed': m.people_activity_group_renamed,
  'group-deleted': m.people_activity_group_deleted,
  'group-shares-ended': m.people_activity_group_shares_ended,
  'password-link-created': m.people_activity_password_link_created,
  'password-chosen': m.people_activity_password_chosen,
  'second-factor-on': m.people_activity_second_factor_on,
  'second-factor-off': m.people_activity_second_factor_off,
  'second-factor-reset': m.people_activity_second_factor_reset,
};
