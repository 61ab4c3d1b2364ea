/** Client-side navigation over the history API. */

import { inCourse, withLaunch } from './launch';
import { parseRoute, searchPath, type Route } from './route';
import { scrollWhenPossible } from './scroll';

/** Pages that the back button can return to without loading them again. */
const KEPT_ENTRIES_MAX = 20;

/** One entry of the browser's history. */
interface Entry {
  id: string;
  /** The number of earlier entries of this site. Many browsers have no `window.navigation`, which also counts them. */
  index: number;
  scroll_px: number;
  /** The path of the page that led here, if it was one of ours. */
  before?: string;
  /** Data that pages keep for the back button. */
  kept: Map<string, unknown>;
}

/** The page's address as reactive state. One per page, because there is one address bar. */
class Navigation {
  route: Route = $state.raw({ page: 'unknown' });

  /** Path and query, for links that return here. */
  path: string = $state('');

  /** The current page can finish something before the next one shows. If it returns false, it stays. */
  beforeLeaving: (() => Promise<boolean>) | null = null;

  /** Grows when somebody asks for the current page again. */
  #renewals = $state(0);
  readonly #entries = new Map<string, Entry>();
  #entry: Entry;
  /** The step that led to the current page, until that page is shown. */
  #arrival: 'load' | 'step' | null = 'load';

  constructor() {
    history.scrollRestoration = 'manual';
    this.#entry = this.#read();
    addEventListener('popstate', () => this.#arrive());
    // A reload returns to the same position.
    addEventListener('pagehide', () => {
      const { id, index } = this.#entry;
      history.replaceState({ ...(history.state as object | null), id, index, scroll_px: scrollY }, '');
    });
  }

  /** Returns false if the previous entry belongs to another site. */
  get canGoBack(): boolean {
    return this.#entry.index > 0;
  }

  /** Returns true if the current page opens at its top, and not where somebody had scrolled to. */
  get opensAtTop(): boolean {
    return this.#entry.scroll_px === 0;
  }

  /** Everything that pages keep for the back button. */
  get kept(): unknown[] {
    return [...this.#entries.values()].flatMap(({ kept }) => [...kept.values()]);
  }

  /** `list` is the address of the list that has led there. Links take it from the attribute `data-list` around them. */
  go(target: string, list?: string): void {
    const path = inCourse(target);
    if (path === location.pathname + location.search) {
      // Without a connection, the page of this address has not appeared. Another click tries again.
      this.#read();
      // Lists load again.
      this.#entry.kept.clear();
      this.#renewals += 1;
      scrollTo(0, 0);
      return;
    }
    const before = location.pathname;
    history.pushState(withLaunch({ index: this.#entry.index + 1, list }), '', path);
    this.#arrive();
    this.#entry.before = before;
  }

  /** Leaves a form that is done for the page that led to it, or else for `path`. The back button does not return to the form. */
  finish(path: string): void {
    const { before } = this.#entry;
    // After signing in on the way, it is the form itself.
    if (before && before !== location.pathname) history.back();
    else this.replace(path);
  }

  /** Changes the address without a new entry in the history, as filters do. */
  replace(path: string): void {
    const before = location.pathname;
    history.replaceState(withLaunch((history.state as object | null) ?? {}), '', inCourse(path));
    if (location.pathname !== before) {
      this.#arrival = 'step';
      this.#entry.scroll_px = 0;
    }
    this.#read();
  }

  /**
   * Returns the same value again when the back button returns to this page. Call it in `$derived`, so that the page can be renewed.
   * `name` identifies the value within the page.
   */
  keep<T>(name: string, create: () => T): T {
    void this.#renewals;
    const { kept } = this.#entry;
    if (!kept.has(name)) kept.set(name, create());
    return kept.get(name) as T;
  }

  /** Call this when the page of the current route is in the document. */
  shown(main: HTMLElement | undefined): void {
    const arrival = this.#arrival;
    if (!arrival) return;
    this.#arrival = null;
    // Keyboard and screen reader continue at the beginning of the new page, unless it has chosen a field.
    const isInPage = main?.contains(document.activeElement) && !document.activeElement?.closest('[popover]');
    if (arrival === 'step' && !isInPage && !focusedField()) main?.focus({ preventScroll: true });
    // Scrolling makes the browser calculate the layout at once, and a new document is at its top.
    if (arrival === 'step' || this.#entry.scroll_px > 0) scrollWhenPossible(this.#entry.scroll_px);
  }

  #arrive(): void {
    // The window still shows the page that is left.
    this.#entry.scroll_px = scrollY;
    this.#arrival = 'step';
    this.#entry = this.#read();
  }

  #read(): Entry {
    const { pathname, search, hash } = location;
    // Effects call this, so it must not read the state that it writes.
    const route = parseRoute(pathname, search, hash);
    // Older links to search results.
    if (pathname === '/' && route.page === 'search') history.replaceState(history.state, '', searchPath(route.q));
    this.route = route;
    this.path = location.pathname + location.search;
    return this.#currentEntry();
  }

  #currentEntry(): Entry {
    const state = history.state as Partial<Entry> | null;
    const { id = String(Math.random()), index = 0, scroll_px = 0 } = state ?? {};
    if (!state?.id) history.replaceState(withLaunch({ ...state, id, index }), '');
    const entry = this.#entries.get(id) ?? { id, index, scroll_px, kept: new Map() };
    // The newest is last, so that the first one is the one to forget.
    this.#entries.delete(id);
    this.#entries.set(id, entry);
    const [oldest] = this.#entries.keys();
    if (oldest && this.#entries.size > KEPT_ENTRIES_MAX) this.#entries.delete(oldest);
    return entry;
  }
}

export const navigation = new Navigation();

/** Returns the text field that has the focus. The page must not take it away. */
export function focusedField(): HTMLInputElement | HTMLTextAreaElement | null {
  return document.activeElement?.closest<HTMLInputElement | HTMLTextAreaElement>('textarea, input:not([type=checkbox])') ?? null;
}

/** For the document: follows plain clicks on links to our own pages without a reload. */
export function followLink(event: MouseEvent): void {
  if (event.defaultPrevented || event.button !== 0) return;
  if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  const link = (event.target as Element | null)?.closest?.('a[href]');
  if (!(link instanceof HTMLAnchorElement) || link.target || link.hasAttribute('download')) return;
  if (link.origin !== location.origin) return;
  if (parseRoute(link.pathname, link.search).page === 'unknown') return;
  if (link.hash && link.pathname === location.pathname) return;
  event.preventDefault();
  navigation.go(link.pathname + link.search + link.hash, link.closest<HTMLElement>('[data-list]')?.dataset.list);
}
