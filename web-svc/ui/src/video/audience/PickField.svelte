<script lang="ts">
  import { Combobox } from 'bits-ui';
  import { Plus } from 'lucide';
  import { tick, type Snippet } from 'svelte';
  import { findSharees, foldedName, LETTERS_MIN, type Sharee } from '../../api/accounts/accounts';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { aboutSharee } from './about-sharee';

  interface Props {
    label: string;
    /** False if the placeholder says enough for people who see it. */
    labelShown?: boolean;
    placeholder?: string;
    hint?: string;
    /** False for people and groups that the field must not suggest. */
    accepts(sharee: Sharee): boolean;
    onPick(sharee: Sharee): void;
    /** Makes a group of a name that does not exist yet. Without this, only existing ones can be picked. */
    create?(name: string): Sharee;
    /** The picked entries, shown inside the field. */
    children?: Snippet;
  }
  const { label, labelShown = true, placeholder, hint, accepts, onPick, create, children }: Props = $props();

  const TYPING_PAUSE_MS = 150;
  const id = $props.id();
  let box: HTMLElement | null = $state(null);
  let text = $state('');
  let picked = $state('');
  /** Null until there is an answer for the text. */
  let found: Sharee[] | null = $state.raw(null);
  /** The entry for a name that does not exist yet. */
  let created: Sharee | null = $state.raw(null);
  /** False while the list still shows the answer for an earlier text. Enter must not pick from it. */
  let isCurrent = true;
  let opened = $state(false);
  /** Somebody moves in the list with the arrow keys. */
  let isChoosing = false;
  let timer: ReturnType<typeof setTimeout> | undefined;

  $effect(() => () => clearTimeout(timer));

  function onInput(event: Event & { currentTarget: HTMLInputElement }): void {
    text = event.currentTarget.value;
    isCurrent = false;
    clearTimeout(timer);
    timer = setTimeout(() => void look(text.trim()), TYPING_PAUSE_MS);
  }

  /** Shows the groups before anybody types, because people do not know their exact names. */
  function showGroups(): void {
    if (text === '') void look('');
  }

  /** After a choice, the field keeps the focus, and another click shows the other groups. */
  function onPointerdown(event: PointerEvent): void {
    if (event.currentTarget === document.activeElement && !found) showGroups();
  }

  async function look(part: string): Promise<void> {
    // Without an answer, a new name can still be typed.
    const sharees = await findSharees(part).catch(() => []);
    if (part !== text.trim()) return;
    isCurrent = true;
    isChoosing = false;
    const isKnown = sharees.some((sharee) => isNamed(sharee, part));
    const accepted = sharees.filter(accepts);
    // The list highlights its first entry only when it opens.
    opened = false;
    await tick();
    created = create && part && !isKnown ? create(part) : null;
    found = created ? [...accepted, created] : accepted;
    // A single letter finds only groups.
    if (found.length === 0 && part.length < LETTERS_MIN) found = null;
    opened = true;
  }

  function isNamed(sharee: Sharee, name: string): boolean {
    return [sharee.label, sharee.name].some((known) => foldedName(known) === foldedName(name));
  }

  function isNew(sharee: Sharee): boolean {
    return sharee === created;
  }

  function keyOf({ kind, name }: Sharee): string {
    return `${kind} ${name}`;
  }

  async function pick(sharee: Sharee | undefined): Promise<void> {
    if (!sharee) return;
    clearTimeout(timer);
    onPick(sharee);
    // The combobox writes the picked name into the field first, and only a change empties it.
    text = sharee.label;
    await tick();
    picked = text = '';
    found = null;
  }

  /** Somebody who types a whole name and goes on means it, also without the list. */
  function pickTyped(): void {
    const name = text.trim();
    if (name) void pick(found?.find((sharee) => isNamed(sharee, name)) ?? create?.(name));
  }

  function onKeydown(event: KeyboardEvent): void {
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') isChoosing = true;
    // In an empty field, Enter sends the form, and does not pick the first group by accident.
    if (event.key === 'Enter' && text === '' && create && !isChoosing) opened = false;
    if (event.key !== 'Enter' || text === '' || (isCurrent && opened && found)) return;
    event.preventDefault();
    pickTyped();
  }
</script>

<Combobox.Root
  type="single"
  bind:value={picked}
  bind:open={() => opened && found !== null, (open) => (opened = open)}
  inputValue={text}
  onValueChange={(value) => void pick(found?.find((sharee) => keyOf(sharee) === value))}
>
  <div class="field">
    <label for={id} class={{ 'visually-hidden': !labelShown }}>{label}</label>
    <div class="box" bind:this={box}>
      {@render children?.()}
      <Combobox.Input
        {id}
        {placeholder}
        aria-describedby={hint ? `${id}-hint` : undefined}
        autocomplete="off"
        autocapitalize="none"
        spellcheck="false"
        oninput={onInput}
        onkeydown={onKeydown}
        onfocus={showGroups}
        onpointerdown={onPointerdown}
        onblur={pickTyped}
      />
    </div>
    {#if hint}<p id={`${id}-hint`} class="hint">{hint}</p>{/if}
  </div>
  <!-- Inside of the dialog, because nothing outside can be used while it is open. -->
  <Combobox.Content class="menu suggestions" customAnchor={box} strategy="fixed" sideOffset={4} collisionPadding={8} aria-label={label}>
    {#each found ?? [] as sharee (keyOf(sharee))}
      <Combobox.Item class={isNew(sharee) ? 'menu-item new' : 'menu-item'} value={keyOf(sharee)} label={sharee.label}>
        {#if isNew(sharee)}
          <Icon icon={Plus} />{m.people_new_group({ group: sharee.label })}
        {:else}
          <span>{sharee.label}<small>{aboutSharee(sharee)}</small></span>
        {/if}
      </Combobox.Item>
    {:else}
      <p class="muted none">{m.people_nobody_found()}</p>
    {/each}
  </Combobox.Content>
</Combobox.Root>

<style>
  .box {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.375rem;
    min-height: 2.5rem;
    padding: 0.25rem 0.375rem;
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-m);
    background: var(--surface);
    cursor: text;
  }

  .box:hover {
    border-color: var(--text-muted);
  }

  .box:focus-within {
    border-color: var(--accent);
    outline: 3px solid color-mix(in srgb, var(--accent) 28%, transparent);
  }

  .box :global(input) {
    flex: 1 1 8rem;
    min-width: 0;
    padding: 0.25rem 0.375rem;
    border: 0;
    outline: none;
    background: none;
  }

  .box :global(input::placeholder) {
    color: var(--text-muted);
    opacity: 1;
  }

  @media (pointer: coarse) {
    .box {
      min-height: 2.75rem;
    }

    .box :global(input) {
      /* iOS zooms in on fields with smaller text. */
      font-size: 1rem;
    }
  }

  :global(.suggestions) {
    width: var(--bits-combobox-anchor-width);
    max-width: none;
    max-height: min(18rem, var(--bits-combobox-content-available-height));
    animation: none;
  }

  /* Apart from the existing groups, so that nobody picks it by accident. */
  :global(.suggestions .new:not(:first-child)) {
    position: relative;
    margin-top: 0.8125rem;
  }

  :global(.suggestions .new:not(:first-child)::before) {
    position: absolute;
    inset: -0.4375rem 0.625rem auto;
    border-top: 1px solid var(--line);
    content: '';
  }

  .none {
    padding: 0.5rem 0.625rem;
  }
</style>
