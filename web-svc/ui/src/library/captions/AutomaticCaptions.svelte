<!-- The state of a video's transcription, and the controls that start and cancel it. -->
<script lang="ts">
  import { languageName, languages } from '../../api/captions/caption-names';
  import { explain, readsServerTexts, RequestFailed, type Explanation } from '../../api/problem';
  import { cancelTranscription, SPOKEN_LANGUAGES, startTranscription } from '../../api/captions/transcription';
  import { isTranscribing, type Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import ProgressBar from '../../components/feedback/ProgressBar.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatPercent, regionalLocale } from '../../utilities/format';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
    onChange(): Promise<unknown>;
  }
  const { video, onChange }: Props = $props();

  const DETECT = '';
  const known = languages(regionalLocale(), SPOKEN_LANGUAGES);
  const headingId = $props.id();
  const attempt = new Attempt();
  let picked = $state(DETECT);

  const { transcription } = $derived(video);
  const isOpen = $derived(isTranscribing(video));
  /** A transcription that waits can still be stopped. */
  const isUnavailable = $derived(Boolean(video.speech_is_off) && !isOpen);
  const status = $derived.by(() => {
    if (isUnavailable) return m.edit_speech_unavailable();
    if (transcription?.speech_is_off) return m.edit_speech_off();
    switch (transcription?.state) {
      case 'queued':
        return m.edit_speech_queued();
      case 'running':
        return m.edit_speech_running();
      case 'done':
        return video.captions.some(({ automatic }) => automatic) ? m.edit_speech_done() : m.edit_speech_hint();
      case 'no-speech':
        return m.edit_speech_none();
      case 'failed':
        if (transcription.cause === 'captions-exist') return `${m.edit_speech_exists()}. ${m.edit_speech_exists_hint()}`;
        return `${m.edit_speech_failed()} ${(readsServerTexts() && transcription.reason) || m.edit_speech_failed_hint()}`;
      default:
        return m.edit_speech_hint();
    }
  });

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (attempt.busy) return;
    await attempt.run(async () => {
      await (isOpen ? cancelTranscription(video.id) : startTranscription(video.id, picked || undefined));
      await onChange();
    }, explainRefusal);
  }

  function explainRefusal(error: unknown): Explanation {
    if (!(error instanceof RequestFailed && error.problem.status === 409)) return explain(error);
    const exists = video.captions.some(({ language, automatic }) => language === picked && !automatic);
    if (exists) return { what: m.edit_speech_exists(), why: null, todo: m.edit_speech_exists_hint(), reference: null };
    return { what: m.edit_speech_refused(), why: explain(error).why, todo: m.edit_speech_refused_hint(), reference: null };
  }
</script>

<form aria-labelledby={headingId} data-transcription={transcription?.state} onsubmit={submit}>
  <div>
    <h3 id={headingId}>{m.edit_speech()}</h3>
    <p class={transcription?.state === 'failed' ? 'failed' : 'muted'} role="status">{status}</p>
  </div>
  <div class="controls" hidden={isUnavailable}>
    {#if transcription && isOpen}
      <div class="work muted number">
        {[transcription.language && languageName(transcription.language), formatPercent(transcription.progress)]
          .filter(Boolean)
          .join(' · ')}
        <ProgressBar label={m.edit_speech()} share={transcription.progress} />
      </div>
    {:else}
      <label class="field">
        {m.edit_speech_language()}
        <select class="input" bind:value={picked}>
          <option value={DETECT}>{m.edit_speech_detect()}</option>
          {#each known as { language, name } (language)}<option value={language}>{name}</option>{/each}
        </select>
      </label>
    {/if}
    <!-- One button for all states, and never disabled, so that it keeps the focus. -->
    <button class="button" type="submit" aria-busy={attempt.busy}>
      {#if isOpen}{m.edit_speech_stop()}{:else if transcription}{m.edit_speech_again()}{:else}{m.edit_speech_start()}{/if}
    </button>
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    margin-top: var(--space-3);
    padding: var(--space-4);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
    overflow-wrap: anywhere;
  }

  h3 {
    font-size: inherit;
    font-weight: 600;
  }

  .failed {
    color: var(--warning);
  }

  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: flex-end;
    gap: var(--space-3);
  }

  .controls > :first-child {
    flex: 1 1 12rem;
    min-width: 0;
  }

  .work {
    display: grid;
    align-self: center;
    gap: var(--space-1);
    font-size: var(--text-s);
  }
</style>
