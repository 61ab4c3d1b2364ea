/** The parts of Media Chrome that the player uses: each import defines a custom element. */

import 'media-chrome/media-controller';
import 'media-chrome/media-loading-indicator';
import 'media-chrome/media-preview-chapter-display';
import 'media-chrome/media-preview-thumbnail';
import 'media-chrome/media-preview-time-display';
import 'media-chrome/media-time-range';
import 'media-chrome/media-volume-range';
import 'media-chrome/lang/de';
import { addTranslation } from 'media-chrome/utils/i18n';
import { translation } from '../../utilities/translation.svelte';

/** The language for the player's `lang` attribute. Gives Media Chrome its texts first, if they came with a catalogue. */
export function playerLanguage(): string {
  const { language, catalogue } = translation;
  if (catalogue) addTranslation(language, catalogue.player);
  return language;
}

/** An attachment for the loading indicator. Its invisible icon would otherwise cause a layout of the page in every frame. */
export function spinOnlyWhileLoading(indicator: HTMLElement): () => void {
  const follow = (): void => {
    const icon = indicator.shadowRoot?.querySelector('svg');
    if (indicator.matches('[medialoading]:not([mediapaused])')) icon?.unpauseAnimations();
    else icon?.pauseAnimations();
  };
  const observer = new MutationObserver(follow);
  observer.observe(indicator, { attributes: true });
  follow();
  return () => observer.disconnect();
}
