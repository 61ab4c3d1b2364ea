<script lang="ts">
  import { CircleAlert, CircleCheck, Link2Off, Plus, Upload } from 'lucide';
  import { onMount, tick } from 'svelte';
  import EmptyState from '../../../components/feedback/EmptyState.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { formatBytes, regionalLocale } from '../../../utilities/format';
  import { collectionPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import TryAgain from '../../../components/feedback/TryAgain.svelte';
  import { m } from '../../../paraglide/messages';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import { VIDEO_TYPES } from '../../../video/file-sender/dropped-files';
  import Instructions from '../Instructions.svelte';
  import type { HandedFile } from './handed-file.svelte';
  import HandedRow from './HandedRow.svelte';
  import OwnHandIns from './OwnHandIns.svelte';
  import { FILES_MAX, submissionFor } from './submission.svelte';

  const { token }: { token: string } = $props();

  const NAME_CHARS_MAX = 64;

  // The page is made anew for every token (see App.svelte).
  // svelte-ignore state_referenced_locally
  const submission = submissionFor(token);
  const { link, files, hasEnded, isSending } = $derived(submission);
  const ready = $derived(submission.at('chosen').filter((file) => submission.fits(file)));
  const done = $derived(submission.at('done').length);
  const isComplete = $derived(done > 0 && done === files.length && submission.leftOut.length === 0);
  const isFull = $derived(link?.bytes_left === 0);
  let input: HTMLInputElement | undefined = $state();
  let heading: HTMLElement | undefined = $state();

  onMount(() => void submission.load());

  function take(): void {
    const chosen = [...(input?.files ?? [])];
    // The same file can be picked again only after the field has forgotten it.
    if (input) input.value = '';
    void submission.add(chosen);
  }

  /** Otherwise, the browser leaves the page to show the file. */
  function allowDrop(event: DragEvent): void {
    if (event.dataTransfer?.types.includes('Files')) event.preventDefault();
  }

  function drop(event: DragEvent): void {
    allowDrop(event);
    if (!hasEnded) void submission.add([...(event.dataTransfer?.files ?? [])]);
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (ready.length === 0) return input?.click();
    void submission.submit(ready);
    void keepFocus();
  }

  function remove(file: HandedFile): void {
    void submission.remove(file);
    void keepFocus();
  }

  /** The focus was on a button that is gone. */
  async function keepFocus(): Promise<void> {
    await tick();
    heading?.focus({ preventScroll: true });
  }

  function formatEnd(time: string): string {
    return new Intl.DateTimeFormat(regionalLocale(), { dateStyle: 'long', timeStyle: 'short' }).format(Date.parse(time));
  }
</script>

<svelte:head>
  <title>{pageTitle(m.hand_in_title())}</title>
  <meta name="robots" content="noindex" />
</svelte:head>
<svelte:window ondragover={allowDrop} ondrop={drop} />

{#if link || (hasEnded && files.length > 0)}
  <form class="hand-in" onsubmit={submit}>
    {#if link}
      <div>
        <p class="muted">{link.name ? m.hand_in_for({ title: link.title }) : m.hand_in_title()}</p>
        <h1 tabindex="-1" bind:this={heading}>{link.name ?? link.title}</h1>
        {#if !hasEnded}<p class="muted">{m.hand_in_begin_by({ time: formatEnd(link.expires_at) })}</p>{/if}
      </div>
      {#if link.instructions}<Instructions text={link.instructions} lines={12} />{/if}
      <div>
        <p class="muted">{link.owner ? m.hand_in_seen_by({ name: link.owner }) : m.hand_in_seen()}</p>
        {#if link.allow_download}<p class="muted">{m.hand_in_can_download()}</p>{/if}
      </div>
    {:else}
      <h1 tabindex="-1" bind:this={heading}>{m.hand_in_title()}</h1>
    {/if}
    {#if session.hasAccount}
      <p>{m.hand_in_as({ name: session.user?.display_name ?? '' })}</p>
    {:else if !hasEnded && (files.length === 0 || submission.at('chosen').length > 0)}
      <label class="field">
        {m.hand_in_name()}
        <input class="input" required pattern=".*\S.*" autocomplete="name" maxlength={NAME_CHARS_MAX} bind:value={submission.from} />
      </label>
    {/if}
    <input bind:this={input} hidden type="file" accept={VIDEO_TYPES} multiple aria-label={m.upload_files()} onchange={take} />
    {#if files.length > 0}
      <ul aria-label={m.upload_list()}>
        {#each files as file (file)}
          <HandedRow {file} {submission} onChooseFile={() => input?.click()} onRemove={() => remove(file)} />
        {/each}
      </ul>
    {/if}
    <div class="outcome" role="status">
      {#if submission.leftOut.length > 0}
        {@render outcome(CircleAlert, m.hand_in_too_many({ max: FILES_MAX }), submission.leftOut.join(', '))}
      {/if}
      {#if isComplete}
        {@render outcome(
          CircleCheck,
          m.hand_in_done({ count: done }),
          link?.collection && session.hasAccount ? m.hand_in_done_find() : m.hand_in_done_hint(),
        )}
      {:else if hasEnded && files.every((file) => file.id === null)}
        {@render outcome(Link2Off, m.hand_in_ended(), m.hand_in_ended_hint())}
      {:else if isSending}
        {@render outcome(Upload, m.hand_in_sending(), m.hand_in_sending_hint())}
      {:else if isFull && files.length === 0}
        {@render outcome(CircleAlert, m.hand_in_full(), m.hand_in_full_hint())}
      {/if}
    </div>
    {#if link && !hasEnded && !isFull}
      <div class="buttons">
        {#if ready.length > 0}
          <button class="button primary" type="submit"><Icon icon={Upload} />{m.hand_in_submit({ count: ready.length })}</button>
        {/if}
        <button class={['button', { primary: files.length === 0 }]} type="button" onclick={() => input?.click()}>
          <Icon icon={Plus} />{files.length === 0 ? m.hand_in_choose() : m.hand_in_more()}
        </button>
        {#if files.length === 0}<p class="muted">{m.hand_in_space({ size: formatBytes(link.bytes_left) })}</p>{/if}
      </div>
    {/if}
    {#if link?.collection && !isSending}
      <a class={['button', { primary: isComplete }]} href={collectionPath(link.collection)}>{m.hand_in_back({ title: link.title })}</a>
    {/if}
    {#if link?.own_hand_ins}<OwnHandIns handIns={link.own_hand_ins} />{/if}
  </form>
{:else if hasEnded}
  <EmptyState title={m.hand_in_ended()} icon={Link2Off}><p>{m.hand_in_ended_hint()}</p></EmptyState>
{:else if submission.error}
  <div class="hand-in">
    <Notice error={submission.error}>
      <TryAgain onLoad={() => void submission.load()} />
    </Notice>
  </div>
{/if}

{#snippet outcome(icon: typeof Upload, title: string, hint: string)}
  <div class="notice">
    <Icon {icon} />
    <div>
      <strong>{title}</strong>
      <p>{hint}</p>
    </div>
  </div>
{/snippet}

<style>
  .hand-in {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
    width: min(30rem, 100%);
    margin: var(--space-6) auto var(--space-10);
    overflow-wrap: anywhere;
  }

  h1 {
    margin-bottom: var(--space-2);
    outline: none;
  }

  .outcome:empty {
    margin-top: calc(-1 * var(--space-4));
  }

  .buttons {
    display: grid;
    gap: var(--space-2);
    text-align: center;
  }

  .button {
    height: auto;
    min-height: 2.75rem;
    white-space: normal;
  }
</style>
