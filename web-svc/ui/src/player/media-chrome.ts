/** The parts of Media Chrome that the player uses: each import defines a custom element. */

import 'media-chrome/media-controller';
import 'media-chrome/media-loading-indicator';
import 'media-chrome/media-preview-chapter-display';
import 'media-chrome/media-preview-thumbnail';
import 'media-chrome/media-preview-time-display';
import 'media-chrome/media-time-range';
import 'media-chrome/media-volume-range';
import 'media-chrome/lang/de';
import { language } from '../lib/language.svelte';

export function playerLanguage(): string {
  return language.current;
}
