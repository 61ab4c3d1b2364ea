<script lang="ts">
  import Dialog from '../../../components/Dialog.svelte';
  import { tell } from '../../../utilities/tell';
  import { m } from '../../../paraglide/messages';
  import { ASPECTS, captionStyle, type Aspect, type CHOICES } from './caption-style.svelte';
  import CueText from './CueText.svelte';

  let { open = $bindable() }: { open: boolean } = $props();

  const NAMES = {
    size: m.player_style_size,
    colour: m.player_style_colour,
    background: m.player_style_background,
    font: m.player_style_font,
  };
  const LABELS: { [A in Aspect]: Record<keyof (typeof CHOICES)[A], () => string> } = {
    size: { small: m.player_style_small, normal: m.player_normal, large: m.player_style_large, largest: m.player_style_largest },
    colour: {
      white: m.player_style_white,
      yellow: m.player_style_yellow,
      green: m.player_style_green,
      cyan: m.player_style_cyan,
      black: m.player_style_black,
    },
    background: { translucent: m.player_style_translucent, solid: m.player_style_solid, none: m.player_style_none },
    font: {
      standard: m.player_style_standard,
      serif: m.player_style_serif,
      wide: m.player_style_wide,
      monospace: m.player_style_monospace,
    },
  };

  function reset(): void {
    captionStyle.reset();
    tell(m.player_style_told_reset());
  }
</script>

<Dialog title={m.player_style()} bind:open>
  <div class="sample" {@attach (node) => captionStyle.applyTo(node)}><p><CueText>{m.player_style_sample()}</CueText></p></div>
  <div class="aspects">
    {#each ASPECTS as aspect (aspect)}
      <label class="field">
        {NAMES[aspect]()}
        <select class="input" bind:value={() => captionStyle.choiceOf(aspect), (choice) => captionStyle.choose(aspect, choice)}>
          {#each Object.entries(LABELS[aspect]) as [choice, label] (choice)}<option value={choice}>{label()}</option>{/each}
        </select>
      </label>
    {/each}
  </div>
  {#snippet footer()}
    <button class="button" type="button" onclick={reset}>{m.player_style_reset()}</button>
    <button class="button primary" type="button" onclick={() => (open = false)}>{m.player_style_done()}</button>
  {/snippet}
</Dialog>

<style>
  /* The sample has a dark and a light side, like a picture. */
  .sample {
    display: grid;
    place-items: center;
    height: 6.5rem;
    overflow: hidden;
    border-radius: var(--radius-m);
    background: linear-gradient(100deg, #1d3a40, #c9dcd9);
    font-size: calc(1.125rem * var(--caption-scale, 1));
    line-height: 1.3;
    text-align: center;
  }

  .aspects {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: var(--space-4);
  }
</style>
