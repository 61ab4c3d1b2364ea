<!-- Announces the next video at the end of one, and opens it unless somebody objects. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { focusedField } from '../../utilities/routing/navigation.svelte';
  import { m } from '../../paraglide/messages';
  import type { NextVideo } from './player-state.svelte';

  interface Props {
    next: NextVideo;
    /** True if the player is in a corner of another page. */
    isSmall: boolean;
    isCancelled: boolean;
  }
  let { next, isSmall, isCancelled = $bindable() }: Props = $props();

  const COUNTDOWN_S = 5;
  /** Somebody who has scrolled further is reading. */
  const SCROLLED_PX = 120;

  let left_s = $state(COUNTDOWN_S);

  onMount(() => {
    isCancelled ||= isBusy();
    // Nobody sees the countdown then, and phones suspend a silent page.
    if (!isCancelled && (document.hidden || document.pictureInPictureElement) && !isReading()) next.open();
    const timer = setInterval(count, 1000);
    return () => clearInterval(timer);
  });

  /** The page must not change while somebody is typing, such as a correction of the captions. A small player changes no page. */
  function isBusy(): boolean {
    return !isSmall && Boolean(focusedField()?.value || document.querySelector('dialog[open]'));
  }

  function isReading(): boolean {
    return !isSmall && !document.hidden && !document.fullscreenElement && scrollY > SCROLLED_PX;
  }

  function count(): void {
    isCancelled ||= isBusy();
    if (isCancelled) return;
    left_s = isReading() ? COUNTDOWN_S : left_s - 1;
    if (left_s === 0) next.open();
  }
</script>

{#if !isCancelled}
  <!-- Without this attribute, Media Chrome would hide it together with the controls. -->
  <div class="countdown" {...{ noautohide: '' }}>
    <p aria-hidden="true">{m.player_next_in({ count: Math.max(left_s, 0) })}</p>
    <p class="title" role="status"><span class="visually-hidden">{m.player_next()}: </span>{next.title}</p>
    <div>
      <button class="button" type="button" onclick={() => (isCancelled = true)}>{m.shell_cancel()}</button>
      <button class="button primary" type="button" onclick={() => next.open()}>{m.player_next_now()}</button>
    </div>
  </div>
{/if}

<style>
  .countdown {
    position: absolute;
    inset: 0;
    display: grid;
    place-content: center;
    justify-items: center;
    gap: var(--space-1);
    padding: var(--space-2) var(--space-4);
    background: rgb(8 14 15 / 92%);
    line-height: 1.45;
  }

  .title {
    max-width: 100%;
    overflow: hidden;
    font-size: var(--text-l);
    font-weight: 600;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .countdown > div {
    display: flex;
    gap: var(--space-2);
    margin-top: var(--space-2);
  }
</style>
