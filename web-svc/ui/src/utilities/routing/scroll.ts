/** Scrolling: to positions that may not exist yet, because the page is still loading, and without motion for those who want none. */

const WAIT_MS = 3_000;
let waiting = new AbortController();

/** Gives up when somebody scrolls, or when the page stays too short. */
export function scrollWhenPossible(top_px: number): void {
  waiting.abort();
  waiting = new AbortController();
  const { signal } = waiting;
  scrollTo(0, top_px);
  if (scrollY >= Math.floor(top_px)) return;
  const sizes = new ResizeObserver(() => {
    scrollTo(0, top_px);
    if (scrollY >= Math.floor(top_px)) waiting.abort();
  });
  sizes.observe(document.body);
  signal.addEventListener('abort', () => sizes.disconnect());
  for (const type of ['wheel', 'touchstart', 'keydown']) addEventListener(type, () => waiting.abort(), { signal, passive: true });
  const timer = setTimeout(() => waiting.abort(), WAIT_MS);
  signal.addEventListener('abort', () => clearTimeout(timer));
}

export function gently(): ScrollBehavior {
  return matchMedia('(prefers-reduced-motion: reduce)').matches ? 'instant' : 'smooth';
}
