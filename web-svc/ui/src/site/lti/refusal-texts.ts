import { m } from '../../paraglide/messages';

const REASONS: Record<string, (() => string) | undefined> = {
  request: m.lti_reason_request,
  platform: m.lti_reason_platform,
  state: m.lti_reason_state,
  browser: m.lti_reason_browser,
  keys: m.lti_reason_keys,
  signature: m.lti_reason_signature,
  expired: m.lti_reason_expired,
  audience: m.lti_reason_audience,
  replayed: m.lti_reason_replayed,
  deployment: m.lti_reason_deployment,
  course: m.lti_reason_course,
  person: m.lti_reason_person,
  role: m.lti_reason_role,
  disabled: m.lti_reason_disabled,
  frame: m.lti_reason_frame,
  link: m.lti_reason_link,
  registration: m.lti_reason_registration,
  members: m.lti_reason_members,
  grade: m.lti_reason_grade,
  unavailable: m.lti_reason_unavailable,
};

/** Later versions of the server may add reasons. */
export function describeRefusal(reason: string): string {
  return (REASONS[reason] ?? m.lti_reason_request)();
}
