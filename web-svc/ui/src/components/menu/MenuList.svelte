<script lang="ts">
  import { DropdownMenu } from 'bits-ui';
  import { Check } from 'lucide';
  import { flushSync } from 'svelte';
  import Icon from '../Icon.svelte';
  import { focusFirstEntry } from './menu-focus';
  import type { MenuEntry } from './Menu.svelte';

  interface Props {
    open: boolean;
    button: HTMLButtonElement;
    label: string;
    entries: MenuEntry[];
  }
  let { open = $bindable(), button, label, entries }: Props = $props();

  /** The button closes the menu itself. */
  function ignoreButton(event: PointerEvent): void {
    if (event.target instanceof Node && button.contains(event.target)) event.preventDefault();
  }

  /** Closes the menu first, so that a dialog returns the focus to the button and not to an entry that is gone. */
  function run(action: () => void): void {
    open = false;
    flushSync();
    action();
  }

  function returnFocus(event: Event): void {
    event.preventDefault();
    button.focus({ preventScroll: true });
  }
</script>

<DropdownMenu.Root bind:open>
  <DropdownMenu.Portal>
    <DropdownMenu.Content
      class="menu"
      aria-label={label}
      customAnchor={button}
      align="end"
      sideOffset={6}
      collisionPadding={8}
      preventScroll={false}
      onfocus={focusFirstEntry}
      onInteractOutside={ignoreButton}
      onCloseAutoFocus={returnFocus}
    >
      {#each entries as entry, i (i)}
        {#if entry === 'line'}
          <hr />
        {:else if 'choices' in entry}
          {const hasHints = $derived(entry.choices.some((choice) => choice.hint))}
          <!-- Choices with hints are entries that close the menu. Others are buttons side by side, which leave it open. -->
          <DropdownMenu.RadioGroup
            value={entry.value}
            onValueChange={(value) => (hasHints ? run(() => entry.onChoose(value)) : entry.onChoose(value))}
            aria-label={entry.heading}
          >
            <div class="menu-heading" aria-hidden="true">{entry.heading}</div>
            {#if hasHints}
              {#each entry.choices as choice (choice.value)}
                <DropdownMenu.RadioItem class="menu-item" value={choice.value}>
                  <span>{choice.label}<small>{choice.hint}</small></span>
                  {#if choice.value === entry.value}<span class="end"><Icon icon={Check} /></span>{/if}
                </DropdownMenu.RadioItem>
              {/each}
            {:else}
              <div class="segments">
                {#each entry.choices as choice (choice.value)}
                  <DropdownMenu.RadioItem value={choice.value} closeOnSelect={false}>{choice.label}</DropdownMenu.RadioItem>
                {/each}
              </div>
            {/if}
          </DropdownMenu.RadioGroup>
        {:else if 'href' in entry}
          <DropdownMenu.Item>
            {#snippet child({ props })}
              <a {...props} class="menu-item" href={entry.href} download={entry.download ? '' : undefined}>{#if entry.icon}<Icon icon={entry.icon} />{/if}{entry.label}</a>
            {/snippet}
          </DropdownMenu.Item>
        {:else}
          <DropdownMenu.Item class={entry.danger ? 'menu-item danger' : 'menu-item'} onSelect={() => run(entry.onSelect)}>
            {#if entry.icon}<Icon icon={entry.icon} />{/if}
            <span>{entry.label}{#if entry.hint}<small>{entry.hint}</small>{/if}</span>
          </DropdownMenu.Item>
        {/if}
      {/each}
    </DropdownMenu.Content>
  </DropdownMenu.Portal>
</DropdownMenu.Root>
