<script lang="ts">
  import { X } from 'lucide';
  import { foldedName } from '../../api/accounts/accounts';
  import Icon from '../Icon.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    tags: string[];
    onChange(tags: string[]): void;
    /** Tags of other videos. */
    suggestions?: string[];
  }
  const { tags, onChange, suggestions = [] }: Props = $props();

  /** The limits of the server. */
  const TAGS_MAX = 50;
  const TAG_CHARS_MAX = 100;

  const id = $props.id();
  let field: HTMLInputElement | undefined = $state();
  let text = $state('');
  let isRefused = $state(false);

  function add(): void {
    const next = [...tags];
    for (const tag of text.split(',').map((part) => part.trim())) {
      if (tag && !next.some((other) => foldedName(other) === foldedName(tag))) next.push(tag);
    }
    isRefused = next.length > TAGS_MAX || next.some((tag) => [...tag].length > TAG_CHARS_MAX);
    if (isRefused) return;
    text = '';
    if (next.length > tags.length) onChange(next);
  }

  function remove(tag: string): void {
    onChange(tags.filter((other) => other !== tag));
    field?.focus();
  }

  function onKeydown(event: KeyboardEvent): void {
    if (event.isComposing || !['Enter', ','].includes(event.key) || !text) return;
    event.preventDefault();
    add();
  }
</script>

<div class="field">
  <label for={id}>{m.studio_tags()}</label>
  <input
    {id}
    class="input"
    list="{id}-list"
    autocomplete="off"
    placeholder={m.studio_tags_hint()}
    aria-invalid={isRefused}
    bind:this={field}
    bind:value={text}
    onkeydown={onKeydown}
    onblur={add}
  />
  <datalist id="{id}-list">
    {#each suggestions as tag (tag)}<option value={tag}></option>{/each}
  </datalist>
  {#if isRefused}<p class="problem" role="alert">{m.studio_tags_limit({ count: TAGS_MAX, length: TAG_CHARS_MAX })}</p>{/if}
  <div class="chips">
    {#each tags as tag (tag)}
      <button class="chip" type="button" aria-label={m.studio_remove_tag({ tag })} onclick={() => remove(tag)}>
        <span>{tag}</span><Icon icon={X} small />
      </button>
    {/each}
  </div>
</div>

<style>
  .field {
    grid-template-columns: minmax(0, 1fr);
  }

  /* Leaving the field adds a tag, which must not move the button under the pointer. */
  .chips {
    min-height: var(--control);
  }

  .chip {
    max-width: 100%;
  }

  span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
