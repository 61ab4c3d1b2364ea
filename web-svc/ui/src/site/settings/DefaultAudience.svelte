<script lang="ts">
  import { AUDIENCES } from '../../api/library/audiences';
  import type { Visibility } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { site } from '../../components/branding/site.svelte';

  interface Props {
    /** Null stands for `private`. */
    value: Visibility | null;
    onChange: (value: Visibility) => void;
    /** True while the site gets its first account. */
    isSetup?: boolean;
  }
  const { value, onChange, isSetup = false }: Props = $props();

  const group = $props.id();
  // Without accounts, `internal` means nothing. If it was chosen earlier, it stays visible.
  const isOffered = (choice: Visibility): boolean =>
    isSetup || !session.open || choice !== 'internal' || choice === site.current.default_visibility;
  const choices = $derived((Object.keys(AUDIENCES) as Visibility[]).filter(isOffered));
</script>

<fieldset class="field">
  <legend>{m.site_audience()}</legend>
  <div class="choices">
    {#each choices as choice (choice)}
      {const { icon, name, explanation } = $derived(AUDIENCES[choice])}
      <label class="choice">
        <Icon {icon} />
        <span>
          <strong>{choice === 'private' ? m.site_audience_private() : name()}</strong>
          <span class="hint">{choice === 'private' ? m.site_audience_private_hint() : explanation()}</span>
        </span>
        <input class="check" type="radio" name={group} checked={choice === (value ?? 'private')} onchange={() => onChange(choice)} />
      </label>
    {/each}
  </div>
  {#if !isSetup}
    <p class="hint">
      {m.site_audience_hint()}
      {#if session.open}{m.sharing_needs_accounts()} <a href="/setup">{m.shell_protect()}</a>{/if}
    </p>
  {/if}
</fieldset>
