/** Translates the verdicts of the server by their codes. For an unknown code, the English text of the server is shown. */

import { readsServerTexts } from '../../api/problem';
import { daysBetween, formatBytes, formatList, regionalLocale } from '../../utilities/format';
import { m } from '../../paraglide/messages';
import { addressOf, health, type Finding, type Machine, type StorageNode } from './health.svelte';

interface Inputs {
  names: string;
  addresses: string;
  count: number;
  moved: string;
  usable: string;
  missing: string;
}

type Text = (inputs: Inputs) => string;

/** The title and the advice of each finding. */
const FINDINGS: Record<string, [Text, Text] | undefined> = {
  safe: [m.machines_safe, m.machines_safe_hint],
  'one-copy': [m.machines_works, m.machines_one_copy_hint],
  repairing: [m.machines_works, m.machines_repairing_hint],
  'in-s3': [m.machines_works, m.machines_s3_hint],
  's3-away': [m.machines_s3_away, m.machines_s3_away_hint],
  's3-refuses-writes': [m.machines_s3_refuses, m.machines_s3_refuses_hint],
  'videos-unavailable': [m.machines_unavailable, m.machines_unavailable_hint],
  'uploads-fail': [m.machines_uploads_fail, m.machines_uploads_fail_hint],
  'catalog-disk-full': [m.machines_catalog_full, m.machines_catalog_full_hint],
  'changes-blocked': [m.machines_blocked, m.machines_blocked_hint],
  'etcd-space-ending': [m.machines_etcd_space, m.machines_etcd_space_hint],
  'etcd-not-compacted': [m.machines_etcd_history, m.machines_etcd_history_hint],
  'etcd-unsafe-version': [m.machines_etcd_version, m.machines_etcd_version_hint],
  'etcd-member-missing': [m.machines_etcd_member, m.machines_etcd_member_hint],
  'machine-away': [m.machines_away, m.machines_away_hint],
  'machine-unused': [m.machines_away, m.machines_unused_hint],
  'machine-replaced': [m.machines_replaced, m.machines_replaced_hint],
  'machine-slow': [m.machines_slow, m.machines_slow_hint],
  'disk-failing': [m.machines_disk_failing, m.machines_disk_failing_hint],
  'disk-full': [m.machines_disk_full, m.machines_disk_full_hint],
  'copies-damaged': [m.machines_damaged, m.machines_damaged_hint],
  overloaded: [m.machines_overloaded, m.machines_overloaded_hint],
  'no-worker': [m.machines_no_worker, m.machines_no_worker_hint],
  'older-processes': [m.machines_older, m.machines_older_hint],
  'space-ending': [m.machines_space_ending, m.machines_space_ending_hint],
  'backup-missing': [m.machines_no_backup, m.machines_no_backup_hint],
  'backup-same-disk': [m.machines_same_disk, m.machines_same_disk_hint],
  'backup-old': [m.machines_old_backup, m.machines_old_backup_hint],
  'certificate-ordered': [m.machines_certificate_ordered, m.machines_certificate_ordered_hint],
  'certificate-missing': [m.machines_certificate_missing, m.machines_certificate_cause],
  'certificate-problem': [m.machines_certificate_problem, m.machines_certificate_cause],
  'certificate-ending': [m.machines_certificate_ending, m.machines_certificate_renew],
  'certificate-ended': [m.machines_certificate_ended, m.machines_certificate_renew],
  'mail-paused': [m.machines_mail_paused, m.machines_mail_paused_hint],
  'site-closed': [m.machines_closed, m.machines_closed_hint],
  'files-lost': [m.machines_files_lost, m.machines_files_lost_hint],
  'lost-originals': [m.machines_lost, m.machines_lost_hint],
  'videos-failed': [m.machines_failed, m.machines_failed_hint],
  'speech-program-missing': [m.machines_no_speech_program, m.machines_no_speech_program_hint],
  'speech-processor': [m.machines_speech_processor, m.machines_speech_processor_hint],
  'speech-model-failed': [m.machines_no_speech_model, m.machines_no_speech_model_hint],
  'group-change-unfinished': [m.machines_unfinished_group, m.machines_unfinished_group_hint],
  'handover-stopped': [m.machines_stopped_handover, m.machines_stopped_handover_hint],
  'handover-unfinished': [m.machines_unfinished_handover, m.machines_unfinished_handover_hint],
  'year-end-unfinished': [m.machines_unfinished_year_end, m.machines_unfinished_year_end_hint],
  'import-unfinished': [m.machines_unfinished_import, m.machines_unfinished_import_hint],
  'restore-unfinished': [m.machines_unfinished_restore, m.machines_unfinished_restore_hint],
  'move-paused': [m.machines_paused, m.machines_paused_hint],
  'changes-staged': [m.machines_staged, m.machines_staged_hint],
  'copies-share-machine': [m.machines_shared, m.machines_spread_hint],
  'weights-unfit': [m.machines_unfit, m.machines_spread_hint],
  'no-room-to-heal': [m.machines_no_room, m.machines_no_room_hint],
  'healing-lacks-room': [m.machines_healing_no_room, m.machines_healing_no_room_hint],
  'healing-blocked': [m.machines_healing_blocked, m.machines_healing_blocked_hint],
  'return-lacks-room': [m.machines_return_no_room, m.machines_no_room_hint],
  'move-lacks-room': [m.machines_move_no_room, m.machines_move_no_room_hint],
  'wrong-secret': [m.machines_wrong_secret, m.machines_wrong_secret_hint],
  'clock-wrong': [m.machines_clock, m.machines_clock_hint],
  'own-clock-wrong': [m.machines_own_clock, m.machines_clock_hint],
  'disk-outdated': [m.machines_disk_outdated, m.machines_disk_outdated_hint],
  'disk-replaced': [m.machines_other_disk, m.machines_other_disk_hint],
};

/** If these findings name nodes, they are about disks, and not about a whole machine. */
const DISK_FINDINGS: typeof FINDINGS = {
  'machine-away': [m.machines_disk_away, m.machines_disk_away_hint],
  'machine-replaced': [m.machines_disk_unused, m.machines_disk_unused_hint],
  'no-room-to-heal': [m.machines_no_room_disk, m.machines_no_room_hint],
};

/** Spreading the copies mends these findings. */
export const MENDED_BY_SPREAD = ['copies-share-machine', 'weights-unfit'];

const SURVIVAL: Record<string, Text | undefined> = {
  'survives-zone': m.machines_survives_zone,
  'survives-machine': m.machines_survives_machine,
  'survives-disk': m.machines_survives_disk,
  'no-spare-machine': m.machines_no_spare_machine,
  'no-spare-disk': m.machines_no_spare_disk,
  'uploads-would-stop': m.machines_uploads_would_stop,
  'uploads-need-all-disks': m.machines_uploads_need_disks,
  'machine-is-vital': m.machines_vital,
  'disk-is-vital': m.machines_vital_disk,
  'copies-incomplete': m.machines_incomplete,
};

/** The server's advice for these findings has details that no value contains. */
const DETAILED = [
  'changes-blocked',
  'etcd-member-missing',
  'etcd-space-ending',
  'mail-paused',
  'older-processes',
  's3-away',
  's3-refuses-writes',
];

const REASONS: Record<string, (() => string) | undefined> = {
  'runs-website': m.machines_off_website,
  'not-answering': m.machines_off_silent,
  moving: m.machines_off_moving,
  'videos-stop': m.machines_off_videos,
  repairing: m.machines_off_repairing,
  'uploads-stop': m.machines_off_uploads,
  'one-copy-left': m.machines_off_one_copy,
  'check-website': m.machines_off_check_website,
  'check-etcd': m.machines_off_check_etcd,
  empty: m.machines_off_empty,
  'copies-elsewhere': m.machines_off_elsewhere,
};

export function describeFinding({ code, values, text, advice }: Finding): { title: string; advice: string } {
  const texts = textsOf(code, values);
  if (!texts) return { title: text.replace(/\.$/, ''), advice };
  const inputs = inputsOf(values);
  const title = texts[0](inputs);
  if (DETAILED.includes(code) && readsServerTexts()) return { title, advice };
  const later = code === 'machine-away' && values.at ? ` ${m.machines_away_until({ time: formatMoment(values.at) })}` : '';
  const gap = code === 'site-closed' ? `${describeGap(values)} ` : '';
  return { title, advice: gap + texts[1](inputs) + later };
}

/** The changes that a restore has undone, in a sentence. */
function describeGap({ at, until }: Finding['values']): string {
  if (!at) return m.machines_gap_unknown();
  const from = formatMoment(at);
  return until ? m.machines_gap({ from, until: formatMoment(until) }) : m.machines_gap_since({ from });
}

/** The failure that the machines would survive, in a sentence. */
export function describeSurvival(survival: Finding): string {
  // The failure of any one of these machines is enough.
  const names = new Intl.ListFormat(regionalLocale(), { type: 'disjunction' }).format(survival.values.machines ?? []);
  return SURVIVAL[survival.code]?.({ ...inputsOf(survival.values), names }) ?? `${describeFinding(survival).title}.`;
}

/** The reason why it is safe to switch off a machine, or why it is not. */
export function describeReason({ code, values, text }: Machine['switch_off'], name?: string): string {
  if (code === 'not-answering' && isOnlyMarkedDown(name)) return `${m.machines_node_marked()}.`;
  const reason = REASONS[code]?.();
  if (!reason) return text;
  return values.machines?.length ? `${reason} ${m.machines_off_first({ names: formatList(values.machines) })}` : reason;
}

/** "11:40", with the date if it is not today. */
export function formatMoment(rfc3339: string): string {
  const time = new Date(rfc3339);
  const dateStyle = daysBetween(time, new Date()) === 0 ? undefined : 'medium';
  return new Intl.DateTimeFormat(regionalLocale(), { dateStyle, timeStyle: 'short' }).format(time);
}

/** After a forced removal, even a staged one, the server counts a node as down although it answers. */
export function answers(node: StorageNode): boolean {
  return node.health !== 'down' || (node.state === 'down' && !node.health_since);
}

function isOnlyMarkedDown(name: string | undefined): boolean {
  const nodes = health.current?.machines.find((machine) => machine.name === name)?.nodes ?? [];
  return nodes.some((node) => node.health === 'down') && nodes.every(answers);
}

function textsOf(code: string, values: Finding['values']): [Text, Text] | undefined {
  if (code === 'machine-away' && values.machines?.every(isOnlyMarkedDown)) return [m.machines_marked, m.machines_marked_hint];
  const texts = FINDINGS[code];
  if (texts && values.missing_bytes && MENDED_BY_SPREAD.includes(code)) return [texts[0], m.machines_spread_no_room_hint];
  return values.nodes?.length ? (DISK_FINDINGS[code] ?? texts) : texts;
}

function inputsOf(values: Finding['values']): Inputs {
  return {
    names: formatList(values.machines ?? []),
    addresses: formatList((values.nodes ?? []).map(addressOf)),
    count: values.count ?? 0,
    moved: formatBytes(values.bytes_to_move ?? 0),
    usable: formatBytes(values.usable_bytes ?? 0),
    missing: formatBytes(values.missing_bytes ?? 0),
  };
}
