/** Translates the verdicts of the server by their codes. For an unknown code, the English text of the server is shown. */

import { readsServerTexts } from '../api/problem';
import { daysBetween, formatList, regionalLocale } from '../lib/format';
import { m } from '../paraglide/messages';
import type { Finding, Machine } from './health.svelte';

type Text = (values: { names: string; count: number }) => string;

/** The title and the advice of each finding. */
const FINDINGS: Record<string, [Text, Text] | undefined> = {
  safe: [m.machines_safe, m.machines_safe_hint],
  'one-copy': [m.machines_works, m.machines_one_copy_hint],
  repairing: [m.machines_works, m.machines_repairing_hint],
  'in-s3': [m.machines_works, m.machines_s3_hint],
  's3-away': [m.machines_s3_away, m.machines_s3_away_hint],
  's3-refuses-writes': [m.machines_s3_refuses, m.machines_s3_refuses_hint],
  's3-public': [m.machines_s3_public, m.machines_s3_public_hint],
  'videos-unavailable': [m.machines_unavailable, m.machines_unavailable_hint],
  'uploads-fail': [m.machines_uploads_fail, m.machines_uploads_fail_hint],
  'catalog-disk-full': [m.machines_catalog_full, m.machines_catalog_full_hint],
  'changes-blocked': [m.machines_blocked, m.machines_blocked_hint],
  'etcd-space-ending': [m.machines_etcd_space, m.machines_etcd_space_hint],
  'etcd-not-compacted': [m.machines_etcd_history, m.machines_etcd_history_hint],
  'etcd-unsafe-version': [m.machines_etcd_version, m.machines_etcd_version_hint],
  'machine-away': [m.machines_away, m.machines_away_hint],
  'machine-unused': [m.machines_away, m.machines_unused_hint],
  'machine-replaced': [m.machines_replaced, m.machines_replaced_hint],
  'machine-slow': [m.machines_slow, m.machines_slow_hint],
  'disk-failing': [m.machines_disk_failing, m.machines_disk_failing_hint],
  'disk-full': [m.machines_disk_full, m.machines_disk_full_hint],
  'copies-damaged': [m.machines_damaged, m.machines_damaged_hint],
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
  'lost-originals': [m.machines_lost, m.machines_lost_hint],
  'videos-failed': [m.machines_failed, m.machines_failed_hint],
  'speech-program-missing': [m.machines_no_speech_program, m.machines_no_speech_program_hint],
  'speech-processor': [m.machines_speech_processor, m.machines_speech_processor_hint],
  'speech-model-failed': [m.machines_no_speech_model, m.machines_no_speech_model_hint],
  'handover-unfinished': [m.machines_unfinished_handover, m.machines_unfinished_handover_hint],
  'year-end-unfinished': [m.machines_unfinished_year_end, m.machines_unfinished_year_end_hint],
  'import-unfinished': [m.machines_unfinished_import, m.machines_unfinished_import_hint],
  'restore-unfinished': [m.machines_unfinished_restore, m.machines_unfinished_restore_hint],
  'move-paused': [m.machines_paused, m.machines_paused_hint],
  'changes-staged': [m.machines_staged, m.machines_staged_hint],
};

/** The server's advice for these findings has details that no value contains. */
const DETAILED = ['changes-blocked', 'etcd-space-ending', 'mail-paused', 'older-processes', 's3-away', 's3-refuses-writes'];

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
  const texts = FINDINGS[code];
  if (!texts) return { title: text.replace(/\.$/, ''), advice };
  const inputs = { names: formatList(values.machines ?? []), count: values.count ?? 0 };
  const title = texts[0](inputs);
  if (DETAILED.includes(code) && readsServerTexts()) return { title, advice };
  const later = code === 'machine-away' && values.at ? ` ${m.machines_away_until({ time: formatMoment(values.at) })}` : '';
  return { title, advice: texts[1](inputs) + later };
}

/** The reason why it is safe to switch off a machine, or why it is not. */
export function describeReason({ code, values, text }: Machine['switch_off']): string {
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
