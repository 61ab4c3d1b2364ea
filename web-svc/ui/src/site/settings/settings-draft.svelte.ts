/** The settings while an administrator edits them. Nothing changes for others before `save`. */

import { explain, hasCode, RequestFailed, type Explanation } from '../../api/problem';
import { changeLogo, changeSite, LOGO_BYTES_MAX, type Site, type SitePatch } from '../../api/site/site';
import { Attempt } from '../../api/attempt.svelte';
import { parseUrl } from '../../utilities/routing/route';
import { m } from '../../paraglide/messages';
import { isColour } from '../../components/branding/accent-shades';
import { DEFAULTS, site } from '../../components/branding/site.svelte';

export const LOGO_TYPES = ['image/png', 'image/jpeg', 'image/webp'];

export class SettingsDraft {
  readonly saving = new Attempt();
  logoProblem: string | null = $state(null);
  /** It is not among the settings that everybody gets. */
  savedAbout: string | null | undefined = $state();

  /** Only the fields that somebody has touched, so that changes of other administrators stay. */
  #edits: SitePatch = $state.raw({});
  /** Null while the logo stays as it is. */
  #newLogo: { file: File | null; logo: Site['logo'] } | null = $state.raw(null);

  /** The values of the fields. */
  readonly values = $derived({
    ...site.current,
    about: this.savedAbout,
    ...this.#edits,
    ...(this.#newLogo && { logo: this.#newLogo.logo }),
  });

  get name(): string {
    return this.values.name?.trim() || DEFAULTS.name;
  }

  get isChanged(): boolean {
    return this.#newLogo !== null || Object.keys(this.#edits).length > 0;
  }

  get isAccentValid(): boolean {
    return this.values.accent === null || isColour(this.values.accent);
  }

  get isLinkValid(): boolean {
    const link = this.values.legal_url;
    const url = link && /^https?:\/\//i.test(link) ? parseUrl(link) : null;
    return link === null || (url !== null && !url.username && !url.password);
  }

  change(part: SitePatch): void {
    this.#edits = { ...this.#edits, ...part };
  }

  /** Null stands for the built-in logo. */
  async chooseLogo(file: File | null): Promise<void> {
    this.logoProblem = file && problemOf(file);
    if (this.logoProblem) return;
    const logo = file && (await previewOf(file));
    if (file && !logo) {
      this.logoProblem = m.site_logo_unreadable();
      return;
    }
    this.forgetLogo();
    this.#newLogo = { file, logo };
  }

  forgetLogo(): void {
    if (this.#newLogo?.logo) URL.revokeObjectURL(this.#newLogo.logo.url);
    this.#newLogo = null;
  }

  /** Returns true if everything is saved. */
  save(): Promise<boolean> {
    return this.saving.run(async () => {
      const [edits, newLogo] = [this.#edits, this.#newLogo];
      if (Object.keys(edits).length > 0) site.show(await changeSite(edits.name?.trim() === '' ? { ...edits, name: null } : edits));
      this.savedAbout = edits.about ?? this.savedAbout;
      // The person may have typed more meanwhile.
      if (this.#edits === edits) this.#edits = {};
      if (newLogo) site.show(await changeLogo(newLogo.file));
      if (this.#newLogo === newLogo) this.forgetLogo();
    }, this.#explain);
  }

  #explain = (error: unknown): Explanation => {
    const explanation = explain(error);
    const status = error instanceof RequestFailed ? error.problem.status : 0;
    if (hasCode(error, 'older-service')) return { ...explanation, todo: m.site_older_service_hint() };
    const isAboutLogo = Object.keys(this.#edits).length === 0 && [415, 422].includes(status);
    return isAboutLogo ? { ...explanation, what: m.site_logo_refused(), todo: m.site_logo_unreadable() } : explanation;
  };
}

function problemOf(file: File): string | null {
  if (file.type === 'image/svg+xml') return m.site_logo_svg();
  if (!LOGO_TYPES.includes(file.type)) return m.site_logo_unreadable();
  return file.size > LOGO_BYTES_MAX ? m.site_logo_too_large() : null;
}

/** Returns null if the browser cannot read the picture. */
async function previewOf(file: File): Promise<Site['logo']> {
  const bitmap = await createImageBitmap(file).catch(() => null);
  if (!bitmap) return null;
  const { width, height } = bitmap;
  bitmap.close();
  return { url: URL.createObjectURL(file), width, height };
}
