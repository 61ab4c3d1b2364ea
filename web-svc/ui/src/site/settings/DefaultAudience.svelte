<script lang="ts">
  import { History } from 'lucide';
  import { AUDIENCES } from '../../api/library/audiences';
  import type { Visibility } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { site } from '../../components/branding/site.svelte';

  interface Props {
    /** Null if the site has no audience for new uploads. */
    value: Visibility | null;
    onChange: (value: Visibility | null) => void;
    /** True while the site gets its first account. */
    isSetup?: boolean;
  }
  const { value, onChange, isSetup = false }: Props = $props();

  const UNSET = { name: m.site_audience_unset, explanation: m.site_audience_unset_hint, icon: History };
  const AT_SETUP: Visibility[] = ['internal', 'private', 'public'];

  const group = $props.id();
  // Without accounts, the other two mean nothing. One that was chosen earlier stays visible.
  const isOffered = (choice: Visibility): boolean =>
    !session.open || ['public', 'unlisted', site.current.default_visibility].includes(choice);
  const choices = $derived(isSetup ? AT_SETUP : [null, ...(Object.keys(AUDIENCES) as Visibility[]).filter(isOffered)]);
</script>

<fieldset class="field">
  <legend>{m.site_audience()}</legend>
  <div class="choices">
    {#each choices as choice (choice)}
      {const { icon, name, explanation } = $derived(choice ? AUDIENCES[choice] : UNSET)}
      <label class="choice">
        <Icon {icon} />
        <span>
          <strong>{choice === 'private' ? m.site_audience_private() : name()}</strong>
          <span class="hint">{choice === 'private' ? m.site_audience_private_hint() : explanation()}</span>
        </span>
        <input class="check" type="radio" name={group} checked={choice === value} onchange={() => onChange(choice)} />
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
