<script lang="ts">
  import { DropdownMenu, Portal } from 'bits-ui';
  import { ALargeSmall, Check, ChevronLeft, Keyboard, Repeat } from 'lucide';
  import { flushSync, tick } from 'svelte';
  import Icon from '../../../components/Icon.svelte';
  import { focusFirstEntry } from '../../../components/menu/menu-focus';
  import { usesKeyboard } from '../../../utilities/keyboard/focus';
  import { singleKeys } from '../../../utilities/keyboard/single-keys.svelte';
  import { m } from '../../../paraglide/messages';
  import CaptionStyleDialog from '../captions/CaptionStyleDialog.svelte';
  import { settingsOf, type Adjustable, type Setting } from './settings';

  interface Props {
    open: boolean;
    button: HTMLButtonElement;
    adjustable: Adjustable;
    onHelp(): void;
  }
  let { open = $bindable(), button, adjustable, onHelp }: Props = $props();

  /** Phones have none, and browsers do not tell. Keyboards usually come with a mouse. */
  const hasKeyboard = matchMedia('(any-hover: hover)').matches || usesKeyboard();
  /** The setting whose choices are shown, by name. */
  let name: string | null = $state(null);
  let list: HTMLElement | null = $state(null);
  let isStyling = $state(false);
  let loops = $derived(adjustable.player.media?.loop ?? false);
  const settings = $derived(settingsOf(adjustable));
  const chosen = $derived(settings.find((setting) => setting.name === name));

  $effect(() => {
    if (!open) name = null;
  });

  async function show(next: string | null): Promise<void> {
    const before = name;
    name = next;
    await tick();
    const items = [...(list?.querySelectorAll<HTMLElement>('.menu-item') ?? [])];
    (items.find((item) => item.ariaChecked === 'true' || item.dataset.setting === before) ?? items[0])?.focus();
  }

  function back(event: KeyboardEvent): void {
    if (!chosen || !['ArrowLeft', 'Escape'].includes(event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    void show(null);
  }

  function showStyle(): void {
    // The dialog returns the focus to the element that had it. After a click, the button would take the Space that should pause.
    open = false;
    flushSync();
    (usesKeyboard() ? button : adjustable.player.media)?.focus({ preventScroll: true });
    isStyling = true;
  }

  function setLoop(isOn: boolean): void {
    const { media } = adjustable.player;
    if (media) media.loop = loops = isOn;
  }

  function shownOf(setting: Setting): string {
    return setting.shown ?? setting.choices.find(({ value }) => value === setting.value)?.label ?? '';
  }

  /** The button closes the menu itself. */
  function ignoreButton(event: PointerEvent): void {
    if (event.target instanceof Node && button.contains(event.target)) event.preventDefault();
  }
</script>

<DropdownMenu.Root bind:open>
  <DropdownMenu.Portal>
    <DropdownMenu.Content
      bind:ref={list}
      class="menu"
      data-theme="dark"
      aria-label={chosen?.name ?? m.player_settings()}
      customAnchor={button}
      side="top"
      align="end"
      sideOffset={10}
      collisionPadding={8}
      preventScroll={false}
      onfocus={focusFirstEntry}
      onkeydown={back}
      onEscapeKeydown={back}
      onInteractOutside={ignoreButton}
    >
      {#if chosen}
        <DropdownMenu.Item class="menu-item" closeOnSelect={false} onSelect={() => show(null)} aria-label={m.player_back()}>
          <Icon icon={ChevronLeft} />{chosen.name}
        </DropdownMenu.Item>
        <hr />
        <DropdownMenu.RadioGroup value={chosen.value} onValueChange={chosen.onChoose} aria-label={chosen.name}>
          {#each chosen.choices as choice (choice.value)}
            <DropdownMenu.RadioItem class="menu-item" value={choice.value}>
              {choice.label}
              <span class="end">{choice.detail}</span>
              {#if choice.value === chosen.value}<Icon icon={Check} />{/if}
            </DropdownMenu.RadioItem>
          {/each}
        </DropdownMenu.RadioGroup>
      {:else}
        {#each settings as setting (setting.name)}
          <DropdownMenu.Item class="menu-item" data-setting={setting.name} closeOnSelect={false} onSelect={() => show(setting.name)}>
            <Icon icon={setting.icon} />{setting.name}<span class="end">{shownOf(setting)}</span>
          </DropdownMenu.Item>
        {/each}
        {#if adjustable.captions.length > 0}
          <DropdownMenu.Item class="menu-item" onSelect={showStyle}><Icon icon={ALargeSmall} />{m.player_style()}</DropdownMenu.Item>
        {/if}
        {#if !adjustable.edge}
          <DropdownMenu.CheckboxItem class="menu-item" bind:checked={() => loops, setLoop}>
            <Icon icon={Repeat} />{m.player_loop()}<span class="end"></span>{#if loops}<Icon icon={Check} />{/if}
          </DropdownMenu.CheckboxItem>
        {/if}
        {#if hasKeyboard}
          <DropdownMenu.Item class="menu-item" onSelect={onHelp}>
            <Icon icon={Keyboard} />{m.player_keys()}{#if singleKeys.areOn}<span class="end">?</span>{/if}
          </DropdownMenu.Item>
        {/if}
      {/if}
    </DropdownMenu.Content>
  </DropdownMenu.Portal>
</DropdownMenu.Root>
{#if isStyling || adjustable.captions.length > 0}
  <!-- Inside of the bar, the dialog would get its colours and pass its clicks to the player. -->
  <Portal><CaptionStyleDialog bind:open={isStyling} /></Portal>
{/if}
