<script lang="ts">
  import { tick } from 'svelte';
  import { AUDIENCES, type AudienceChoice } from '../../api/library/audiences';
  import type { SharedWith as SharedWithList, Visibility } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import type { Shared } from './reach';
  import SharedWith from './SharedWith.svelte';
  import { describeChoice } from './who-can-watch';

  interface Props {
    /** The visibility is null if several videos have different ones. */
    value: { visibility: Visibility | null; shared_with: SharedWithList };
    /** `text` says what changed, for a message that offers to undo it. */
    onChange(value: AudienceChoice, text: string): void;
    /** The name of the video's owner. Leave it out if the signed-in person is the owner. */
    owner?: string | null;
    /** True shows only the current choice, until the person asks for the others. */
    folds?: boolean;
    /** The video's collection, which can admit more people. */
    home?: Shared['home'];
  }
  const { value, onChange, owner = null, folds = false, home = null }: Props = $props();

  const group = $props.id();
  // Without accounts, `internal` means nothing. If it was chosen earlier, it stays visible.
  const withoutAccounts: Visibility[] = ['public', 'unlisted', 'private'];
  // svelte-ignore state_referenced_locally
  const before = value.visibility;
  const all = Object.keys(AUDIENCES) as Visibility[];
  const choices = $derived(all.filter((choice) => !session.open || choice === before || withoutAccounts.includes(choice)));

  /** Selected with the arrow keys, but not confirmed yet. */
  let pending: Visibility | null = $state(null);
  const selected = $derived(pending ?? value.visibility);
  let byArrow = false;
  let list: HTMLElement | undefined = $state();
  let isUnfolded = $state(false);

  async function unfold(): Promise<void> {
    isUnfolded = true;
    await tick();
    list?.querySelector<HTMLElement>(':checked')?.focus();
  }

  /** People with a screen reader select a choice to hear it. Meanwhile, nobody else must be able to watch the video. */
  function select(visibility: Visibility): void {
    // "Internal" is not narrower than "unlisted", because people with an account find the video.
    const isNarrower = visibility === 'private' || value.visibility === 'public';
    if (byArrow && !isNarrower) pending = visibility;
    else choose(visibility);
  }

  function choose(visibility: Visibility | null): void {
    pending = null;
    if (!visibility || visibility === value.visibility) return;
    onChange({ ...value, visibility }, m.sharing_saved({ audience: describeChoice(visibility, home).name }));
  }

  function onKeyDown({ key }: KeyboardEvent): void {
    byArrow = key.startsWith('Arrow');
    if (key === 'Enter' || key === ' ') choose(pending);
  }

  /** Going on to another field confirms the choice. Closing the dialog does not, and neither does another window. */
  function confirmOutside({ target }: Event): void {
    const isInside = target instanceof Node && list?.contains(target);
    // A press on the backdrop has the dialog itself as its target.
    const closes = target instanceof Element && (target.matches('dialog') || target.closest('.dialog-close'));
    if (!isInside && !closes && !list?.closest('dialog:not([open])')) choose(pending);
  }
</script>

<svelte:window onfocusin={confirmOutside} onpointerdown={confirmOutside} />

<div class="audience">
  <fieldset class="field">
    <legend>{m.sharing_who()}</legend>
    {#if folds && !isUnfolded && selected}
      <div class="choices">
        <button class="choice" type="button" onclick={unfold}>
          {@render about(selected)}
          <span class="change">{m.sharing_change()}</span>
        </button>
      </div>
    {:else}
      <!-- svelte-ignore a11y_no_static_element_interactions -->
      <div class="choices" bind:this={list} onkeydown={onKeyDown} onkeyup={() => (byArrow = false)}>
        {#each choices as choice (choice)}
          <label class="choice">
            {@render about(choice)}
            <input class="check" type="radio" name={group} value={choice} checked={choice === selected} onclick={() => select(choice)} />
          </label>
        {/each}
      </div>
    {/if}
  </fieldset>
  {#if session.open}
    <p class="muted">{m.sharing_needs_accounts()} <a href="/setup">{m.shell_protect()}</a></p>
  {:else if selected === 'private'}
    <SharedWith value={value.shared_with} {owner} onChange={(shared_with, text) => onChange({ visibility: 'private', shared_with }, text)} />
  {/if}
</div>

{#snippet about(choice: Visibility)}
  {const { icon, name, explanation } = $derived(describeChoice(choice, home))}
  <Icon {icon} />
  <span><strong>{name}</strong><span class="hint">{explanation}</span></span>
{/snippet}

<style>
  .audience {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
  }

  button.choice {
    border-radius: calc(var(--radius-m) - 1px);
    color: var(--text);
    font-weight: 400;
  }

  .change {
    color: var(--accent);
    font-weight: 600;
  }
</style>
