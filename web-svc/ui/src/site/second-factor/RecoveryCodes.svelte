<script lang="ts">
  import { Download } from 'lucide';
  import CopyButton from '../../components/fields/CopyButton.svelte';
  import Icon from '../../components/Icon.svelte';
  import { saveText } from '../../utilities/save-text';
  import { m } from '../../paraglide/messages';
  import { site } from '../../components/branding/site.svelte';

  interface Props {
    /** The user name. */
    name: string;
    codes: string[];
    onDone(): void;
  }
  const { name, codes, onDone }: Props = $props();

  const heading = $derived(m.account_recovery_heading({ name, site: site.current.name }));
  const text = $derived(`${heading}\n\n${codes.join('\n')}\n`);
</script>

<div class="form">
  <!-- The button that had the focus is gone, and screen readers have to read this text. -->
  <p tabindex="-1" {@attach (hint) => hint.focus()}>{m.account_recovery_hint()}</p>
  <ul aria-label={m.account_recovery_codes()}>
    {#each codes as code (code)}<li>{code}</li>{/each}
  </ul>
  <div class="buttons">
    <CopyButton value={text} />
    <button class="button" type="button" onclick={() => saveText(`${heading}.txt`, text, 'text/plain')}>
      <Icon icon={Download} />{m.account_recovery_save()}
    </button>
  </div>
  <div><button class="button primary" type="button" onclick={onDone}>{m.account_recovery_kept()}</button></div>
</div>

<style>
  p:focus {
    outline: none;
  }

  ul {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(23ch, 1fr));
    gap: var(--space-1) var(--space-4);
    padding: var(--space-4);
    border-radius: var(--radius-m);
    background: var(--fill);
    font-family: var(--font-mono);
    text-align: center;
  }

  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }
</style>
