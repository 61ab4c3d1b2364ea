<script lang="ts">
  import { ImageUp } from 'lucide';
  import { onMount, tick } from 'svelte';
  import { NAME_CHARS_MAX } from '../../api/accounts/accounts';
  import { LEGAL_URL_CHARS_MAX } from '../../api/site/site';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { isColour } from '../../components/branding/accent-shades';
  import DefaultAudience from './DefaultAudience.svelte';
  import PublicSiteFields from './PublicSiteFields.svelte';
  import { LOGO_TYPES, SettingsDraft } from './settings-draft.svelte';
  import { DEFAULTS, site } from '../../components/branding/site.svelte';
  import SitePreview from './SitePreview.svelte';

  const BUILT_IN_ACCENT = '#0a6f77';

  const id = $props.id();
  const draft = new SettingsDraft();
  const { name, accent, logo, legal_url, default_visibility } = $derived(draft.values);
  const hide_name = $derived(draft.values.hide_name ?? false);
  let form: HTMLFormElement | undefined = $state();
  let fileInput: HTMLInputElement | undefined = $state();
  /** Half-typed values are no mistakes, so problems appear only after an attempt to save. */
  let showsProblems = $state(false);
  const accentProblem = $derived(showsProblems && !draft.isAccentValid ? m.site_accent_invalid() : null);
  const linkProblem = $derived(showsProblems && !draft.isLinkValid ? m.site_legal_invalid() : null);

  onMount(() => {
    void site.load();
    return () => draft.forgetLogo();
  });

  function takeFile({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    const file = input.files?.[0];
    // Otherwise, nothing would happen if somebody chose the same file again.
    input.value = '';
    if (file) void draft.chooseLogo(file);
  }

  /** Other programs often copy a colour without its `#`. */
  function typeAccent(text: string): void {
    draft.change({ accent: isColour(`#${text}`) ? `#${text}` : text || null });
  }

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    showsProblems = !draft.isAccentValid || !draft.isLinkValid;
    if (showsProblems) {
      await tick();
      form?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus();
    } else if (await draft.save()) {
      toaster.show(m.site_saved());
    }
  }
</script>

{#snippet note(field: string, hint: string, problem: string | null)}
  <p id="{id}-{field}-note" class={problem ? 'problem' : 'hint'} aria-live="polite">{problem ?? hint}</p>
{/snippet}

<form novalidate onsubmit={submit} bind:this={form}>
  <div class="form">
    <div class="field">
      <label for="{id}-name">{m.site_name()}</label>
      <input
        id="{id}-name"
        class="input"
        autocomplete="off"
        maxlength={NAME_CHARS_MAX}
        placeholder={DEFAULTS.name}
        aria-describedby="{id}-name-note"
        value={name}
        oninput={({ currentTarget }) => draft.change({ name: currentTarget.value })}
      />
      {@render note('name', m.site_name_hint(), null)}
    </div>
    <fieldset class="field" aria-describedby="{id}-logo-note">
      <legend>{m.site_logo()}</legend>
      <div class="controls">
        <button class="button" type="button" onclick={() => fileInput?.click()}><Icon icon={ImageUp} />{m.site_logo_choose()}</button>
        {#if logo}<button class="button quiet" type="button" onclick={() => void draft.chooseLogo(null)}>
            {m.site_logo_remove()}
          </button>{/if}
        <input type="file" accept={LOGO_TYPES.join(',')} hidden onchange={takeFile} bind:this={fileInput} />
      </div>
      {@render note('logo', m.site_logo_hint(), draft.logoProblem)}
      {#if logo}
        <label class="check-row">
          <input
            class="switch"
            type="checkbox"
            role="switch"
            bind:checked={() => hide_name, (isOn) => draft.change({ hide_name: isOn })}
          />{m.site_hide_name()}
        </label>
      {/if}
    </fieldset>
    <div class="field">
      <label for="{id}-accent">{m.site_accent()}</label>
      <div class="controls">
        <input
          class="input swatch"
          type="color"
          aria-label={m.site_accent_pick()}
          value={isColour(accent) ? accent : BUILT_IN_ACCENT}
          oninput={({ currentTarget }) => draft.change({ accent: currentTarget.value })}
        />
        <input
          id="{id}-accent"
          class="input code"
          autocomplete="off"
          spellcheck="false"
          placeholder={BUILT_IN_ACCENT}
          aria-invalid={accentProblem !== null}
          aria-describedby="{id}-accent-note"
          value={accent}
          oninput={({ currentTarget }) => typeAccent(currentTarget.value.trim())}
        />
        {#if accent}<button class="button quiet" type="button" onclick={() => draft.change({ accent: null })}>
            {m.site_accent_reset()}
          </button>{/if}
      </div>
      {@render note('accent', m.site_accent_hint(), accentProblem)}
    </div>
  </div>
  <div class="preview"><SitePreview name={draft.name} {logo} {accent} {hide_name} hasLink={legal_url !== null} /></div>
  <div class="form">
    <div class="field">
      <label for="{id}-link">{m.site_legal()}</label>
      <input
        id="{id}-link"
        class="input"
        type="url"
        maxlength={LEGAL_URL_CHARS_MAX}
        placeholder="https://"
        aria-invalid={linkProblem !== null}
        aria-describedby="{id}-link-note"
        value={legal_url}
        oninput={({ currentTarget }) => draft.change({ legal_url: currentTarget.value || null })}
      />
      {@render note('link', m.site_legal_hint(), linkProblem)}
    </div>
    <DefaultAudience value={default_visibility} onChange={(chosen) => draft.change({ default_visibility: chosen })} />
    <PublicSiteFields {draft} />
    {#if draft.saving.error}<Notice error={draft.saving.error} />{/if}
    <div><button class="button primary" type="submit" disabled={draft.saving.busy || !draft.isChanged}>{m.shell_save()}</button></div>
  </div>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 36rem);
    gap: var(--space-5) var(--space-10);
    margin-top: var(--space-4);
  }

  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
  }

  .swatch {
    width: 3rem;
    height: 2.5rem;
    padding: var(--space-1);
    cursor: pointer;
  }

  .swatch::-webkit-color-swatch-wrapper {
    padding: 0;
  }

  .swatch::-webkit-color-swatch {
    border: 0;
    border-radius: var(--radius-s);
  }

  .code {
    width: 7rem;
    font-family: var(--font-mono);
  }

  @container sheet (min-width: 56rem) {
    form {
      grid-template-columns: minmax(0, 36rem) 24rem;
    }

    .preview {
      position: var(--sticky);
      top: calc(var(--topbar) + var(--space-6));
      grid-area: 1 / 2 / 3;
      align-self: start;
    }
  }
</style>
