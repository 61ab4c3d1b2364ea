/** The links of the sidebar, the tab bar and the account menu. */

import {
  Bookmark,
  CirclePlus,
  Clapperboard,
  Film,
  GraduationCap,
  History,
  House,
  Layers,
  MessageCircleQuestionMark,
  Radio,
  School,
  ScrollText,
  Server,
  SlidersHorizontal,
  Trash2,
  Users,
  Webhook,
  type IconNode,
} from 'lucide';
import type { Route } from '../lib/route';
import { session } from '../lib/session.svelte';
import { m } from '../paraglide/messages';

export interface Place {
  page: Route['page'];
  path: string;
  name: string;
  icon: IconNode;
  /** The tab bar of phones has room for five. The account menu shows the others there. */
  hasTab: boolean;
}

/** The places that the person may use. Call it where it can be followed, such as in `$derived`. */
export function places(): { main: Place[]; administration: Place[]; upload: Place | null } {
  const isKnown = session.user !== null;
  const main: Place[] = [
    { page: 'home', path: '/', name: m.shell_home(), icon: House, hasTab: true },
    { page: 'videos', path: '/videos', name: m.shell_videos(), icon: Film, hasTab: true },
    { page: 'collections', path: '/collections', name: m.shell_collections(), icon: Layers, hasTab: true },
  ];
  if (isKnown) {
    main.push(
      { page: 'saved', path: '/saved', name: m.collections_saved(), icon: Bookmark, hasTab: !session.mayUpload },
      { page: 'history', path: '/history', name: m.shell_history(), icon: History, hasTab: !session.mayUpload },
    );
  }
  if (session.leads.length > 0) main.push({ page: 'classes', path: '/classes', name: m.people_classes(), icon: School, hasTab: false });
  if (session.mayUpload) {
    main.push(
      { page: 'studio', path: '/studio', name: m.shell_studio(), icon: Clapperboard, hasTab: true },
      { page: 'streams', path: '/streams', name: m.live_streams_short(), icon: Radio, hasTab: false },
      ...(session.hasAccount
        ? [{ page: 'questions', path: '/questions', name: m.comments_questions(), icon: MessageCircleQuestionMark, hasTab: false } as const]
        : []),
      { page: 'trash', path: '/trash', name: m.shell_trash(), icon: Trash2, hasTab: false },
    );
  }
  const administration: Place[] = [{ page: 'machines', path: '/machines', name: m.machines_title(), icon: Server, hasTab: false }];
  if (session.hasAccount) {
    administration.push(
      { page: 'people', path: '/people', name: m.shell_people(), icon: Users, hasTab: false },
      { page: 'activity', path: '/activity', name: m.shell_activity(), icon: ScrollText, hasTab: false },
    );
  }
  administration.push({ page: 'webhooks', path: '/webhooks', name: m.webhooks_title(), icon: Webhook, hasTab: false });
  administration.push({ page: 'platforms', path: '/platforms', name: m.lti_platforms(), icon: GraduationCap, hasTab: false });
  administration.push({ page: 'settings', path: '/settings', name: m.shell_site(), icon: SlidersHorizontal, hasTab: false });
  return {
    main,
    administration: session.isAdmin ? administration : [],
    upload: session.mayUpload ? { page: 'upload', path: '/upload', name: m.shell_upload(), icon: CirclePlus, hasTab: true } : null,
  };
}
