<script lang="ts">
  import { Tabs } from 'bits-ui';
  import { onDestroy, type Snippet } from 'svelte';
  import type { Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import Undo from '../../components/feedback/Undo.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import Audience from '../../video/audience/Audience.svelte';
  import type { AudienceChanges } from './audience-changes.svelte';

  interface Props {
    tab: string;
    changes: AudienceChanges;
    /** The name of the owner. */
    owner: string | null;
    /** The collection of a video. */
    home?: Video['home'];
    /** Facts that also decide who can watch. They stand above the choices. */
    reasons?: Snippet;
    /** Follows the people, so that it does not push their field out of sight. */
    more?: Snippet;
    guests: Snippet;
    embed: Snippet;
    editors?: Snippet;
  }
  let { tab = $bindable(), changes, owner, home, reasons, more, guests, embed, editors }: Props = $props();

  onDestroy(async () => {
    const last = changes;
    await last.save();
    // The offer to undo survives the dialog.
    if (last.done) toaster.show(last.done.text, last.done.undo);
    else if (last.attempt.error) toaster.show(last.attempt.error.what);
  });
</script>

<div class={['ways', { other: tab !== 'people' }]}>
  <Tabs.Root bind:value={tab}>
    <Tabs.List class="segments" aria-label={m.sharing_ways()}>
      <Tabs.Trigger value="people">{m.sharing_people()}</Tabs.Trigger>
      <Tabs.Trigger value="links">{m.sharing_links()}</Tabs.Trigger>
      <Tabs.Trigger value="embed">{m.sharing_embed()}</Tabs.Trigger>
      {#if editors}<Tabs.Trigger value="editors">{m.sharing_editors()}</Tabs.Trigger>{/if}
    </Tabs.List>
    <Tabs.Content value="people">
      {@render reasons?.()}
      <div class="choosing">
        <div class="undo" aria-live="polite">
          {#if changes.done}
            {#key changes.done}<Undo text={m.sharing_saved_short()} onUndo={changes.done.undo} onEnd={() => (changes.done = null)} />{/key}
          {/if}
        </div>
        <Audience folds value={changes.current} {owner} {home} onChange={(value, text) => changes.choose(value, text)} />
      </div>
      {#if changes.attempt.error}<Notice error={changes.attempt.error} />{/if}
      {@render more?.()}
    </Tabs.Content>
    <Tabs.Content value="links">{@render guests()}</Tabs.Content>
    <Tabs.Content value="embed">{@render embed()}</Tabs.Content>
    {#if editors}<Tabs.Content value="editors">
        {#if tab === 'editors'}{@render editors()}{/if}
      </Tabs.Content>{/if}
  </Tabs.Root>
</div>

<style>
  .ways :global([role='tabpanel']) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: var(--space-4);
    /* The dialog keeps its size when somebody looks at the other ways. */
    min-height: 27.75rem;
    padding-top: var(--space-5);
  }

  /* The foot has two lines less there. */
  .other :global([role='tabpanel']) {
    min-height: 31.75rem;
  }

  /* Four tabs fit on a small phone. */
  .ways :global([role='tab']) {
    padding-inline: var(--space-1);
  }

  .ways :global([role='tabpanel'][hidden]) {
    display: none;
  }

  /* Sheets stand on the lower edge of the window, so the tabs would move whenever the height changes. */
  @media (max-width: 39.99rem) {
    :global(.dialog:has(> .dialog-body > .ways)) {
      height: 100dvh;
    }

    :global(.dialog-body:has(> .ways)) {
      flex: 1;
    }
  }

  .choosing {
    position: relative;
  }

  /* Beside the heading of the choices, where it neither covers nor moves anything. */
  .undo {
    position: absolute;
    top: calc(0.625rem - var(--control) / 2);
    right: 0;
  }

  .undo :global(.toast) {
    gap: 0;
    min-height: 0;
    padding: 0;
    background: none;
    box-shadow: none;
    color: var(--text-muted);
    font-weight: 400;
    animation: none;
  }

  .undo :global(.toast .button) {
    margin-right: -0.875rem;
    color: var(--accent);
  }

  .undo :global(.toast .icon-button) {
    display: none;
  }

  /* Small phones have room for the heading and the button only. */
  @media (max-width: 23.99rem) {
    .undo :global(.toast > span) {
      width: 0;
      overflow: hidden;
    }
  }
</style>
