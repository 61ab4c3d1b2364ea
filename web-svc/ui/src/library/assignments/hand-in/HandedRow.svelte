<script lang="ts">
  import { CircleAlert, CircleCheck, Film, TriangleAlert, X } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import ProgressBar from '../../../components/feedback/ProgressBar.svelte';
  import { formatBytes, formatBytesOf, formatPercent, formatRough } from '../../../utilities/format';
  import { statusOf } from '../../../api/problem';
  import { m } from '../../../paraglide/messages';
  import { timeLeft } from '../../../video/file-sender/transfer';
  import { explainSetback, explainUpload, inOneLine } from '../../../video/file-sender/upload-request';
  import type { HandedFile } from './handed-file.svelte';
  import type { Submission } from './submission.svelte';

  interface Props {
    file: HandedFile;
    submission: Submission;
    onChooseFile: () => void;
    onRemove: () => void;
  }
  const { file, submission, onChooseFile, onRemove }: Props = $props();

  const ICONS = { plain: Film, good: CircleCheck, warning: TriangleAlert, danger: CircleAlert };

  /** An upload that began in time can continue. */
  const isTooLate = $derived(submission.hasEnded && file.id === null);
  const { tone, text } = $derived.by((): { tone: keyof typeof ICONS; text: string } => {
    const size = formatBytes(file.size_bytes);
    const isTooLarge = file.stage === 'chosen' ? !submission.fits(file) : [413, 507].includes(statusOf(file.error) ?? 0);
    if (file.stage === 'done') return { tone: 'good', text: m.hand_in_arrived({ size }) };
    if (isTooLate) return { tone: 'danger', text: m.hand_in_not_arrived() };
    if (isTooLarge) return { tone: 'danger', text: m.hand_in_too_large({ size, free: formatBytes(submission.link?.bytes_left ?? 0) }) };
    if (file.stage === 'interrupted') return { tone: 'warning', text: m.hand_in_interrupted({ share: formatPercent(file.share) }) };
    if (file.error) {
      return { tone: 'danger', text: inOneLine(explainUpload(file.error, file, null)) };
    }
    if (file.setback) return { tone: 'warning', text: explainSetback(file.setback) };
    if (file.stage === 'sending') return { tone: 'plain', text: progress() };
    return { tone: 'plain', text: file.stage === 'waiting' ? m.upload_waiting({ size }) : m.hand_in_chosen({ size }) };
  });

  const isChecking = $derived(file.stage === 'sending' && file.sent_bytes === file.size_bytes && !file.setback);

  function progress(): string {
    if (file.sent_bytes === file.size_bytes) return m.upload_checking();
    const left_ms = timeLeft(file.size_bytes - file.sent_bytes, file.bytes_per_s);
    const sent = formatBytesOf(file.sent_bytes, file.size_bytes);
    return left_ms === null ? sent : `${sent} · ${m.shell_left({ time: formatRough(left_ms) })}`;
  }
</script>

<li class={tone} data-stage={file.stage}>
  <Icon icon={ICONS[tone]} />
  <div>
    <strong>{file.name}</strong>
    <p class="number" role={tone === 'plain' ? undefined : 'status'}>{text}</p>
    {#if file.stage === 'sending'}<ProgressBar label={file.name} share={file.share} />{/if}
    {#if file.stage === 'interrupted' && !isTooLate}
      <button class="button" type="button" onclick={onChooseFile}>{m.upload_choose_again()}</button>
    {:else if file.stage === 'failed' && !isTooLate}
      <button class="button" type="button" onclick={() => void submission.retry(file)}>{m.shell_try_again()}</button>
    {/if}
  </div>
  {#if file.stage !== 'done' && !isChecking}
    <button class="icon-button" type="button" aria-label={m.upload_of({ action: m.upload_remove(), title: file.name })} onclick={onRemove}>
      <Icon icon={X} />
    </button>
  {/if}
</li>

<style>
  li {
    display: flex;
    align-items: flex-start;
    gap: var(--space-3);
    padding-block: var(--space-3);
    border-bottom: 1px solid var(--line);
    color: var(--text-muted);
  }

  div {
    display: grid;
    flex: 1;
    gap: var(--space-1);
    min-width: 0;
    overflow-wrap: anywhere;
  }

  strong {
    color: var(--text);
    font-weight: 600;
  }

  p {
    font-size: var(--text-s);
  }

  .button {
    justify-self: start;
  }

  .good {
    color: var(--accent);
  }

  .warning {
    color: var(--warning);
  }

  .danger {
    color: var(--danger);
  }
</style>
