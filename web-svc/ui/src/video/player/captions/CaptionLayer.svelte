<!-- Draws the captions. Browsers do not know the player's controls, and Firefox offers no way to move its own captions above them. -->
<script lang="ts">
  import { captionStyle } from './caption-style.svelte';
  import { LINE_HEIGHT_EM, rowsOf } from './cue-layout';
  import CueText from './CueText.svelte';
  import { contentOf, followCues, markWhileInPage, type ShownCue } from './shown-cues';

  interface Props {
    media: HTMLVideoElement;
    /** The element around the media and this layer. */
    stage: HTMLElement;
    /** False if the browser plays HLS itself. It then draws the captions, too, and takes only the style. */
    hasOwnTracks: boolean;
  }
  const { media, stage, hasOwnTracks }: Props = $props();

  const WRITING_MODES = [
    { vertical: '', mode: 'horizontal-tb' },
    { vertical: 'rl', mode: 'vertical-rl' },
    { vertical: 'lr', mode: 'vertical-lr' },
  ];

  let shown: ShownCue[] = $state.raw([]);
  const cues = $derived(shown.map(({ cue }) => cue));

  $effect(() => captionStyle.applyTo(stage));
  $effect(() => (hasOwnTracks ? markWhileInPage(media) : undefined));
  $effect(() => (hasOwnTracks ? followCues(media, (latest) => (shown = latest)) : undefined));
</script>

<div class="captions" lang={shown[0]?.language} style:line-height={LINE_HEIGHT_EM} {...{ noautohide: '' }}>
  {#each WRITING_MODES as { vertical, mode } (mode)}
    {const rows = $derived(rowsOf(cues.filter((cue) => cue.vertical === vertical)))}
    {#if rows[0]}
      <div class="rows" style:writing-mode={mode}>
        <div style:flex-basis="calc({rows[0].offset})"></div>
        {#each rows as row, i (i)}
          <!-- A row reaches to the next one, but is never lower than its text. -->
          <div style:flex-basis="calc({rows[i + 1]?.offset ?? row.offset} - ({row.offset}))">
            <p style:margin-inline-start="{row.start}%" style:inline-size="{row.size}%" style:text-align={row.cue.align}>
              <CueText {@attach (node) => node.replaceChildren(contentOf(row.cue))} />
            </p>
          </div>
        {/each}
      </div>
    {/if}
  {/each}
</div>

<style>
  .captions {
    position: absolute;
    inset: 0;
    container-type: size;
    pointer-events: none;
  }

  /* The poster still covers the video. */
  :global(media-controller:has(> .big-play)) .captions {
    visibility: hidden;
  }

  .rows {
    --chosen-size: max(5cqmin * var(--caption-scale, 1), var(--caption-size-min, 1rem));
    /* Large letters turn two lines into four. With their margins, these need 5.5em between the controls of a small player. */
    --fitting-size: max(1rem, (100cqh - var(--title-height, 0px) - var(--bar-height, 0px)) / 5.5);

    position: absolute;
    inset: 2cqmin;
    top: max(2cqmin, var(--title-height, 0px));
    bottom: max(2cqmin, var(--bar-height, 0px));
    display: flex;
    flex-direction: column;
    /* If the text is too long for the picture, it must not grow into the controls. */
    justify-content: flex-end;
    font-size: min(var(--chosen-size), var(--fitting-size));
    transition: inset var(--bar-transition);
  }

  .rows > :last-child {
    flex-grow: 1;
  }

  p {
    margin: 0;
    white-space: pre-line;
    overflow-wrap: anywhere;
    unicode-bidi: plaintext;
  }

  /* The track stays `showing`, for picture in picture and the browser's menus. */
  :global(video[data-own-captions]::-webkit-media-text-track-container) {
    display: none;
  }

  :global(video[data-own-captions]::cue) {
    opacity: 0;
    visibility: hidden;
  }
</style>
