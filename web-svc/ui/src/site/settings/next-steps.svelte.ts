/** The steps that follow the setup of a site. */

import { api, bodyOf } from '../../api/operations';
import type { components } from '../../api/schema';
import { m } from '../../paraglide/messages';

type States = components['schemas']['NextSteps'];

interface Step {
  state: components['schemas']['StepState'];
  name: string;
  /** The reason to take the step. */
  hint: string;
  /** A page of the manual. */
  guide: string;
}

const STEPS = [
  ['other_devices', 'run/accounts#other-devices', m.site_step_devices, m.site_step_devices_to_do],
  ['https', 'run/https', m.site_step_https, m.site_step_https_to_do, m.site_step_https_attention],
  ['people', 'run/accounts#inviting-people', m.site_step_people, m.site_step_people_to_do],
  ['mail', 'run/mail', m.site_step_mail, m.site_step_mail_to_do, m.site_step_mail_attention],
  ['backups', 'run/backup', m.site_step_backups, m.site_step_backups_to_do, m.site_step_backups_attention],
] as const;

let states: States | null = $state.raw(null);

export async function loadSteps(): Promise<void> {
  // Without an answer, the page claims no state. An older web service has no such route.
  states = await bodyOf(api.GET('/api/v1/site/next-steps')).catch(() => null);
}

/** Empty until the server has answered. */
export function currentSteps(): Step[] {
  if (!states) return [];
  const known = withOwnAddress(states, location);
  return STEPS.map(([key, guide, name, toDo, trouble = toDo]): Step => {
    const state = known[key];
    return { state, guide, name: name(), hint: state === 'to-do' ? toDo() : trouble() };
  });
}

/** The server may not know of a proxy in front of it, but the address of this page shows one. */
export function withOwnAddress(reported: States, { protocol, hostname }: Pick<URL, 'protocol' | 'hostname'>): States {
  const isLocal = /^((.+\.)?localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1\])$/.test(hostname);
  return {
    ...reported,
    other_devices: isLocal ? reported.other_devices : 'done',
    https: protocol === 'https:' && reported.https === 'to-do' ? 'done' : reported.https,
  };
}
