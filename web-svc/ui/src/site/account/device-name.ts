import Bowser from 'bowser';
import { m } from '../../paraglide/messages';

/** A browser and its system in words, such as "Firefox on Windows". */
export function deviceName(userAgent: string | null): string {
  // The parser refuses an empty text.
  const { browser, os } = Bowser.parse(userAgent || '-');
  if (!browser.name) return m.account_unknown_browser();
  return os.name ? m.account_browser_on({ browser: browser.name, system: os.name }) : browser.name;
}
