/** Reactive state of the site's settings. */

import { getSite, type Site } from '../../api/site/site';
import builtInLogo from './logo.svg';
import { m } from '../../paraglide/messages';
import { accentStyle } from './accent-shades';

export const DEFAULTS: Site = {
  name: 'TritonTube',
  accent: null,
  logo: null,
  legal_url: null,
  default_visibility: null,
  has_about: false,
  allow_channels: false,
  allow_indexing: true,
  show_views: false,
};

export const BUILT_IN_LOGO = { url: builtInLogo, width: 32, height: 32 };

class SiteSettings {
  current: Site = $state.raw(DEFAULTS);

  /** Call it before the first paint. web-svc puts the settings into the document, but the development server does not. */
  start(): void {
    const content = document.querySelector<HTMLMetaElement>('meta[name=site-settings]')?.content;
    if (content) this.show(JSON.parse(content) as Site);
    else void this.load();
  }

  /** Keeps the known settings if the server does not answer, or is too old to have any. */
  async load(): Promise<void> {
    const loaded = await getSite().catch(() => null);
    if (loaded) this.show(loaded);
  }

  show(settings: Partial<Site>): void {
    this.current = { ...DEFAULTS, ...settings };
    const { accent, logo } = this.current;
    // Later declarations replace earlier ones, and other styles of the element stay.
    document.documentElement.style.cssText += `; ${accentStyle(accent)}`;
    const icon = document.querySelector<HTMLLinkElement>('link[rel=icon]');
    if (icon) Object.assign(icon, { type: logo ? 'image/png' : 'image/svg+xml', href: (logo ?? BUILT_IN_LOGO).url });
  }
}

export const site = new SiteSettings();

/** The title of the document. */
export function pageTitle(page: string): string {
  return m.shell_title({ page, site: site.current.name });
}
