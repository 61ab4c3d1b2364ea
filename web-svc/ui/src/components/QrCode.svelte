<script lang="ts">
  import { encode } from 'uqr';
  import { m } from '../paraglide/messages';

  interface Props {
    text: string;
  }
  const { text }: Props = $props();

  /** Scanners need this many light modules around the code. */
  const BORDER = 4;

  const code = $derived(encode(text, { border: BORDER, ecc: 'M' }));
  const path = $derived(code.data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ''))).join(''));
</script>

<svg class="qr-code" viewBox="0 0 {code.size} {code.size}" role="img" aria-label={m.people_qr_code()} shape-rendering="crispEdges">
  <!-- The colours ignore the theme, because many cameras cannot read a light code on a dark ground. -->
  <rect width={code.size} height={code.size} fill="#fff" />
  <path d={path} fill="#000" />
</svg>

<style>
  svg {
    display: block;
    width: min(100%, var(--qr-code-width, 16rem));
    margin-inline: auto;
    border-radius: var(--radius-m);
  }
</style>
