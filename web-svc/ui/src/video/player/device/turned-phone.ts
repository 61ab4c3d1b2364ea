import { focusedField } from '../../../utilities/routing/navigation.svelte';

/** The same query as in turned-phone.css. */
const TURNED = '(max-width: 59.99rem) and (max-height: 30rem) and (min-aspect-ratio: 3 / 2)';

/** Scrolls to the player when somebody turns the phone, unless they do it to type. Returns a function that stops this. */
export function revealWhenTurned(stage: HTMLElement): () => void {
  const turned = matchMedia(TURNED);
  const reveal = (): void => {
    if (turned.matches && !focusedField()) stage.scrollIntoView();
  };
  turned.addEventListener('change', reveal);
  return () => turned.removeEventListener('change', reveal);
}
