/** The links of the sidebar, the tab bar and the account menu, and the tabs above their pages. */

import {
  Bookmark,
  CirclePlus,
  Clapperboard,
  Film,
  History,
  House,
  Layers,
  MessageCircleQuestionMark,
  Radio,
  School,
  SlidersHorizontal,
  type IconNode,
} from 'lucide';
import type { Route } from '../../utilities/routing/route';
import { session } from '../../api/session.svelte';
import { site } from '../../components/branding/site.svelte';
import { m } from '../../paraglide/messages';
import { isUsed } from './used-places.svelte';

interface Link {
  page: Route['page'];
  path: string;
  name: string;
}

export interface Place extends Link {
  icon: IconNode;
  /** The tab bar of phones has room for five. The account menu shows the others there. */
  isInBar: boolean;
  /** Replaces a name that is too long for the narrow sidebar. */
  shortName?: string;
  /** The pages of this place, if it has several. */
  tabs?: Link[];
}

/** The places that the person may use. Call it where it can be followed, such as in `$derived`. */
export function places(): { main: Place[]; upload: Place | null } {
  const { mayUpload } = session;
  const collections = link('collections', m.shell_collections());
  const saved = link('saved', m.collections_saved());
  const main: Place[] = [
    { page: 'home', path: '/', name: m.shell_home(), icon: House, isInBar: true },
    { ...link('videos', m.shell_videos()), icon: Film, isInBar: true },
    { ...collections, icon: Layers, isInBar: true, tabs: mayUpload ? [collections, saved] : undefined },
  ];
  if (session.user && !mayUpload) main.push({ ...saved, icon: Bookmark, isInBar: true });
  if (session.user) main.push({ ...link('history', m.shell_history()), icon: History, isInBar: !mayUpload });
  if (session.leads.length > 0) main.push({ ...link('classes', m.people_classes()), icon: School, isInBar: false });
  if (mayUpload) main.push(...creatorPlaces());
  if (session.isAdmin) main.push(administration());
  return { main, upload: mayUpload ? { ...link('upload', m.shell_upload()), icon: CirclePlus, isInBar: true } : null };
}

/** The place that a menu marks on this page. A place of its own wins over a tab. */
export function currentPlace(shown: Place[], page: Route['page']): Place | undefined {
  return shown.find((place) => place.page === page) ?? shown.find(({ tabs }) => tabs?.some((tab) => tab.page === page));
}

function creatorPlaces(): Place[] {
  const studio = link('studio', m.shell_studio());
  const streams = link('streams', m.live_streams());
  const questions = link('questions', m.comments_questions());
  const tabs = [studio, streams, ...(session.hasAccount ? [questions] : []), link('trash', m.shell_trash())];
  const found: Place[] = [{ ...studio, icon: Clapperboard, isInBar: true, tabs }];
  if (isUsed('streams')) found.push({ ...streams, icon: Radio, isInBar: false });
  if (isUsed('questions')) found.push({ ...questions, icon: MessageCircleQuestionMark, isInBar: false });
  return found;
}

function administration(): Place {
  const settings = link('settings', m.site_title());
  const people = link('people', m.shell_people());
  const ofEverySite = [settings, link('machines', m.machines_title()), link('webhooks', m.webhooks_title())];
  const { allow_account_requests, allow_reports } = site.current;
  const moderation = allow_account_requests || allow_reports ? [link('moderation', m.moderation_title())] : [];
  const tabs = session.hasAccount
    ? [people, ...moderation, link('activity', m.shell_activity()), ...ofEverySite, link('platforms', m.lti_platforms())]
    : ofEverySite;
  const names = { name: m.shell_administration(), shortName: m.shell_administration_short() };
  return { ...(session.hasAccount ? people : settings), ...names, icon: SlidersHorizontal, isInBar: false, tabs };
}

function link(page: Route['page'], name: string): Link {
  return { page, path: `/${page}`, name };
}
