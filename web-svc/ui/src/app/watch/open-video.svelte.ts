/**
 * The watch page that is in the document. If its video plays while somebody leaves for a list, the page stays as a small player.
 * So the element, its position and its reports simply go on.
 */

import type { Component } from 'svelte';
import { navigation } from '../../utilities/routing/navigation.svelte';
import { parseRoute, type Route } from '../../utilities/routing/route';

type WatchRoute = Extract<Route, { page: 'watch' }>;

/** Pages for browsing. The others have a player or a form of their own, or another frame. */
const KEEP_PLAYING: Route['page'][] = [
  'home',
  'videos',
  'search',
  'history',
  'collections',
  'collection',
  'channels',
  'channel',
  'saved',
  'about',
  'studio',
  'questions',
  'account',
  'help',
];

interface Opened {
  Page: Component<Route>;
  route: WatchRoute;
  /** The page is created anew when this changes. */
  key: string;
  /** The id of its entry in the browser's history. */
  entry: string | undefined;
  /** The address of the list from which it was opened. */
  list: string | undefined;
}

class OpenVideo {
  page: Opened | null = $state.raw(null);
  isSmall: boolean = $state(false);
  /** The watch page sets this. It returns true if the video plays on. */
  playsOn: (() => boolean) | null = null;

  /** Call it when a page appears. */
  follow(route: Route, Page: Component<Route>): void {
    if (route.page === 'watch') {
      // The history keeps the list, so it survives a reload, but is no part of a link that somebody passes on.
      const { id: entry, list } = (history.state ?? {}) as { id?: string; list?: string };
      const isSame = this.page?.route.id === route.id && (!this.isSmall || this.page.route.collection === route.collection);
      this.page = { Page, route, key: isSame && this.page ? this.page.key : keyOf(route), entry, list };
      this.isSmall = false;
    } else if (this.page && KEEP_PLAYING.includes(route.page) && (this.isSmall || this.playsOn?.())) {
      this.isSmall = true;
    } else {
      this.close();
    }
  }

  /** Opens another video in the same place. */
  goOn(address: string, list: string | undefined): void {
    const { pathname, search } = new URL(address, location.origin);
    const route = parseRoute(pathname, search);
    if (this.page && this.isSmall && route.page === 'watch') this.page = { ...this.page, route, key: keyOf(route), list };
    else navigation.go(address, list);
  }

  close(): void {
    this.page = null;
    this.isSmall = false;
  }
}

/** The collection chooses the loan, and the attendance for which the video counts. */
function keyOf({ id, collection }: WatchRoute): string {
  return `${id} ${collection ?? ''}`;
}

export const openVideo = new OpenVideo();
