<script lang="ts">
  import { Search, X } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { singleKeys } from '../../../utilities/keyboard/single-keys.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { searchPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';

  interface Props {
    /** Called when the focus leaves the field and its suggestions. */
    onLeave(): void;
  }
  const { onLeave }: Props = $props();

  const searched = $derived(navigation.route.page === 'search' ? navigation.route.q : '');
  let form: HTMLFormElement | undefined = $state();
  let field: HTMLInputElement | undefined = $state();
  let text = $state('');
  let isOpen = $state(false);

  // Most visits need no search, so this loads when somebody enters the field.
  let Suggestions: (typeof import('../../../library/search/Suggestions.svelte'))['default'] | null = $state.raw(null);

  // The field shows the search of the page, also after a step back. Other text does not follow to the next page.
  $effect(() => {
    void navigation.path;
    text = searched;
  });

  export function focus(): void {
    field?.focus();
  }

  async function suggest(): Promise<void> {
    isOpen = true;
    // Without suggestions, the field still works.
    Suggestions ??= await import('../../../library/search/Suggestions.svelte').then((module) => module.default, () => null);
  }

  function clear(): void {
    text = '';
    field?.focus();
    void suggest();
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    navigation.go(searchPath(text.trim()));
    end();
  }

  function end(): void {
    isOpen = false;
    text = searched;
    field?.blur();
  }

  function leave(event: FocusEvent): void {
    if (event.relatedTarget instanceof Node && form?.contains(event.relatedTarget)) return;
    isOpen = false;
    onLeave();
  }

  function onKey(event: KeyboardEvent): void {
    if (event.key === 'ArrowDown' && !isOpen) void suggest();
    // Without the focus here, the player's keyboard shortcuts work again.
    else if (event.key === 'Escape' && !text) field?.blur();
  }

  function focusWithSlash(event: KeyboardEvent): void {
    const inField = event.target instanceof Element && event.target.matches('input, textarea, select, [contenteditable]');
    // Phones show the field only on the search page.
    const isVisible = field?.offsetParent != null;
    if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey || inField || !isVisible || !singleKeys.allow(event)) return;
    event.preventDefault();
    field?.select();
  }
</script>

<svelte:window onkeydown={focusWithSlash} />

<form class="search" role="search" action="/search" bind:this={form} onsubmit={submit} onfocusout={leave}>
  <Icon icon={Search} />
  <input
    type="search"
    name="q"
    placeholder={m.shell_search_hint()}
    aria-label={m.shell_search()}
    role="combobox"
    aria-autocomplete="list"
    aria-expanded={isOpen && Suggestions !== null}
    aria-controls={isOpen && Suggestions ? 'search-suggestions' : undefined}
    maxlength="2000"
    autocomplete="off"
    enterkeyhint="search"
    bind:this={field}
    bind:value={text}
    onfocus={suggest}
    onclick={suggest}
    oninput={suggest}
    onkeydown={onKey}
  />
  {#if text}
    <!-- Phones would close the search if the field lost the focus. -->
    <button class="icon-button" type="button" aria-label={m.shell_clear()} onmousedown={(event) => event.preventDefault()} onclick={clear}>
      <Icon icon={X} small />
    </button>
  {:else}
    {#if singleKeys.areOn}<kbd aria-hidden="true">/</kbd>{/if}
  {/if}
  {#if isOpen && Suggestions && field}
    <!-- The search of the page needs no suggestions until somebody changes it. -->
    <Suggestions q={text.trim() === searched ? '' : text.trim()} {field} onClose={() => (isOpen = false)} onChoose={end} />
  {/if}
</form>
