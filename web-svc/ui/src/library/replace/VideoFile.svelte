<!-- The section of the edit page about the file of a video: cutting it, replacing it, and the former files. -->
<script lang="ts">
  import { Download, Replace, Scissors } from 'lucide';
  import { cancelReplacement } from '../../api/library/editing';
  import { canBeCut, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import ProgressBar from '../../components/feedback/ProgressBar.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatBytes, formatBytesOf } from '../../utilities/format';
  import { launch } from '../../utilities/routing/launch';
  import { cutPath } from '../../utilities/routing/route';
  import { tell } from '../../utilities/tell';
  import { m } from '../../paraglide/messages';
  import PendingEdit from '../../video/status/PendingEdit.svelte';
  import { renewOpenVideo, type WatchedVideo } from '../../video/details/watched-video.svelte';
  import FormerFiles from './FormerFiles.svelte';
  import { replacementRefusal } from './refusal';
  import { Replacement, replacements } from './replacement.svelte';
  import WatchAgainQuestion from './WatchAgainQuestion.svelte';

  interface Props {
    video: Video;
    files: NonNullable<Video['files']>;
    watched: WatchedVideo;
  }
  const { video, files, watched }: Props = $props();

  const cancelling = new Attempt();
  const upload = $derived(replacements.get(video.id));
  const isBusy = $derived((upload !== undefined && !upload.error) || files.replacement !== null);
  const refusal = $derived(replacementRefusal(video));
  const refusalId = $props.id();
  let chooser: HTMLInputElement | undefined = $state();
  /** The file that waits for the answer about attendance. */
  let chosen = $state.raw<File | null>(null);

  function choose({ currentTarget: field }: { currentTarget: HTMLInputElement }): void {
    const file = field.files?.[0];
    if (file && files.has_attendance) chosen = file;
    else if (file) replace(file, false);
    // The same file can then be chosen again.
    field.value = '';
  }

  function replace(file: File, watchAgain: boolean): void {
    void new Replacement(video.id, file).start(renewOpenVideo, watchAgain);
  }

  function cancelPending(): void {
    void cancelling.run(async () => {
      watched.replace(await cancelReplacement(video.id));
      tell(m.replace_told_kept());
    });
  }

  function cancelUpload(): void {
    upload?.cancel();
    tell(m.replace_told_kept());
  }
</script>

<section id="file">
  <div class="section-head"><h2>{m.replace_title()}</h2></div>
  <div class="current">
    <span>
      <strong>{files.file_name}</strong>
      <span class="muted">{formatBytes(video.original_bytes)}{video.cuts && !video.cuts.pending ? ` · ${m.replace_is_cut()}` : ''}</span>
      {#if files.has_attendance && files.version}<span class="muted">{m.progress_version({ version: files.version })}</span>{/if}
    </span>
    <a
      class="icon-button"
      hidden={Boolean(launch.token)}
      href={files.original}
      download
      aria-label={m.cut_download_original()}
      title={m.cut_download_original()}
    >
      <Icon icon={Download} />
    </a>
  </div>
  <div class="buttons">
    {#if canBeCut(video)}<a class="button" href={cutPath(video.id)}><Icon icon={Scissors} />{m.cut_title()}</a>{/if}
    <button
      class="button"
      type="button"
      disabled={isBusy || refusal !== null}
      aria-describedby={refusal ? refusalId : undefined}
      onclick={() => chooser?.click()}
    >
      <Icon icon={Replace} />{m.replace_choose()}
    </button>
    <input type="file" hidden aria-label={m.replace_choose()} bind:this={chooser} onchange={choose} />
  </div>
  {#if refusal}<p id={refusalId}>{refusal}</p>{/if}
  {#if upload?.error}
    <Notice error={upload.error}><button class="button" type="button" onclick={() => upload.cancel()}>{m.shell_close()}</button></Notice>
  {:else if upload && !files.replacement}
    {const label = $derived(m.replace_uploading({ name: upload.file.name }))}
    <div class="notice">
      <div class="sending">
        <strong>{label}</strong>
        <ProgressBar {label} share={upload.sent_bytes / upload.file.size} />
        <p class="number">{upload.setback ?? formatBytesOf(upload.sent_bytes, upload.file.size)}</p>
      </div>
      <button class="button" type="button" onclick={cancelUpload}>{m.replace_cancel()}</button>
    </div>
  {/if}
  <PendingEdit {video} {watched}>
    {#if files.replacement}
      <button class="button" type="button" disabled={cancelling.busy} onclick={cancelPending}>{m.replace_cancel()}</button>
    {/if}
  </PendingEdit>
  {#if cancelling.error}<Notice error={cancelling.error} />{/if}
  <p class="muted">{m.replace_hint()}</p>
  <FormerFiles id={video.id} former={files.former} {isBusy} mayDelete={video.can_own} onChange={(changed) => watched.replace(changed)} />
</section>

{#if chosen}<WatchAgainQuestion file={chosen} onAnswer={replace} onClose={() => (chosen = null)} />{/if}

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    padding-top: var(--space-6);
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
    scroll-margin-top: var(--topbar);
  }

  .section-head {
    margin: 0;
  }

  .current,
  .buttons {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }

  .buttons {
    flex-wrap: wrap;
  }

  .current > span {
    display: grid;
    flex: 1;
  }

  .current .muted {
    font-size: var(--text-s);
  }

  strong {
    font-weight: 600;
  }

  .notice {
    align-items: center;
  }

  .sending {
    display: grid;
    gap: var(--space-1);
  }
</style>
