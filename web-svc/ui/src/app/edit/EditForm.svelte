<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { DESCRIPTION_CHARS_MAX, generationOf, TITLE_CHARS_MAX, type Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { editPath } from '../../utilities/routing/route';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import Audience from '../../video/audience/Audience.svelte';
  import { describeChoice, whoCanWatch } from '../../video/audience/who-can-watch';
  import { DetailsForm } from './details-form.svelte';
  import TagsField from '../../components/fields/TagsField.svelte';
  import TimeField from '../../components/fields/TimeField.svelte';

  interface Props {
    start: Video;
    /** The video as it is now. */
    latest: Video;
    onDone(): void;
  }
  const { start, latest, onDone }: Props = $props();

  const form = untrack(() => DetailsForm.open(start));
  const { saving } = form;
  let first: HTMLInputElement | undefined = $state();

  const lastFormerFile = $derived(latest.files?.former[0]?.id);
  const generation = $derived(generationOf(latest));
  /** The editor for captions can add chapters. */
  const savedDescription = $derived(latest.description);
  $effect(() => {
    if ([lastFormerFile, generation, savedDescription].some(Boolean)) untrack(() => form.followDescription(latest));
  });

  $effect(() => form.keepTexts());

  onMount(() => {
    if (form.isUnsaved) toaster.show(m.errors_text_restored());
    const path = editPath(start.id);
    if (!location.hash) first?.focus();
    navigation.beforeLeaving = () => form.saveBeforeLeaving();
    return () => {
      navigation.beforeLeaving = null;
      if (form.close()) toaster.offer(m.edit_unsaved(), m.edit_continue(), () => navigation.go(path));
    };
  });

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const { pathname } = location;
    const isSaved = await form.save();
    // The person may have gone to another page in the meantime.
    if (isSaved && location.pathname === pathname) onDone();
  }

  function cancel(): void {
    form.reset();
    onDone();
  }

  function warnBeforeClosing(event: BeforeUnloadEvent): void {
    if (form.isUnsaved) event.preventDefault();
  }
</script>

<svelte:window onbeforeunload={warnBeforeClosing} />

<form aria-label={m.edit_title()} onsubmit={submit}>
  <label class="field">{m.edit_name()}<input class="input" maxlength={TITLE_CHARS_MAX} required bind:this={first} bind:value={form.title} /></label>
  <label class="field">
    {m.edit_description()}
    <textarea class="input" rows="8" maxlength={DESCRIPTION_CHARS_MAX} bind:value={form.description}></textarea>
    <span class="hint">{m.edit_chapters_hint()}</span>
  </label>
  <TagsField tags={form.facts.tags} onChange={(tags) => (form.facts = { ...form.facts, tags })} />
  <div class="times">
    <TimeField
      label={m.studio_recorded()}
      hint={m.studio_recorded_hint()}
      value={form.facts.recorded_at}
      onChange={(recorded_at) => (form.facts = { ...form.facts, recorded_at })}
    />
    <TimeField
      label={m.studio_available()}
      hint={m.studio_available_hint()}
      value={form.facts.available_from}
      onChange={(available_from) => (form.facts = { ...form.facts, available_from })}
    />
    <TimeField
      label={m.ends_field()}
      hint={m.ends_video_hint()}
      value={form.facts.available_until ?? null}
      onChange={(available_until) => (form.facts = { ...form.facts, available_until })}
    />
  </div>
  <p class="muted">{m.sharing_who_now({ who: whoCanWatch(latest) })}. {#if latest.home && !launch.token}{m.sharing_home_adds()}{/if}</p>
  {#if !launch.token}<Audience value={form.audience} home={latest.home} owner={start.owner} onChange={(value) => (form.audience = value)} />{/if}
  {#if form.newer}
    {const { title, description, visibility, tags } = $derived(form.newer)}
    <div class="notice warning" role="alert">
      <div>
        <strong>{m.edit_newer()}</strong>
        <p>{m.edit_newer_hint()}</p>
        <dl>
          <dt>{m.edit_name()}</dt><dd>{title}</dd>
          <dt>{m.edit_description()}</dt><dd class="text">{description || m.edit_none()}</dd>
          <dt>{m.studio_tags()}</dt><dd>{tags.join(', ') || m.edit_none()}</dd>
          <dt>{m.sharing_who()}</dt><dd>{describeChoice(visibility, latest.home).name}</dd>
        </dl>
        <button class="button" type="button" onclick={() => form.reset()}>{m.edit_use_theirs()}</button>
      </div>
    </div>
  {/if}
  {#if saving.error}<Notice error={saving.error} />{/if}
  <div class="buttons">
    <button class="button primary" type="submit" disabled={saving.busy || !form.title.trim()}>{saving.busy ? m.edit_saving() : m.edit_save()}</button>
    <button class="button quiet" type="button" onclick={cancel}>{m.edit_cancel()}</button>
  </div>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-5);
  }

  .times {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr));
    align-items: start;
    gap: var(--space-5);
  }

  textarea {
    resize: vertical;
  }

  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-1) var(--space-3);
    margin: var(--space-3) 0;
    overflow-wrap: anywhere;
  }

  dt {
    color: var(--text-muted);
  }

  .text {
    white-space: pre-line;
  }

  .buttons {
    display: flex;
    gap: var(--space-2);
  }
</style>
