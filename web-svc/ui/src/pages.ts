/** The pages by their route. All but the home page load when somebody opens them. Each gets the fields of its route as props. */

import type { Component } from 'svelte';
import Home from './home/Home.svelte';
import type { Route } from './lib/route';

type PropsOf<Name extends Route['page']> = Omit<Extract<Route, { page: Name }>, 'page'>;
type Loader<Name extends Route['page']> = () => Promise<{ default: Component<PropsOf<Name>> }>;

export const PAGES: { [Name in Route['page']]: Loader<Name> } = {
  // Most visits begin here, so its code is in the first file. Otherwise, phones would wait longer.
  home: () => Promise.resolve({ default: Home }),
  videos: () => import('./home/Videos.svelte'),
  history: () => import('./home/History.svelte'),
  collections: () => import('./collections/Collections.svelte'),
  collection: () => import('./collections/page/Collection.svelte'),
  saved: () => import('./collections/page/Saved.svelte'),
  studio: () => import('./studio/Studio.svelte'),
  questions: () => import('./comments/Questions.svelte'),
  trash: () => import('./home/Trash.svelte'),
  search: () => import('./search/Search.svelte'),
  watch: () => import('./watch/Watch.svelte'),
  edit: () => import('./edit/Edit.svelte'),
  cut: () => import('./cut/Cut.svelte'),
  statistics: () => import('./statistics/Statistics.svelte'),
  upload: () => import('./upload/Upload.svelte'),
  record: () => import('./record/Record.svelte'),
  streams: () => import('./streams/Streams.svelte'),
  stream: () => import('./streams/StreamSetup.svelte'),
  live: () => import('./streams/page/StreamPage.svelte'),
  'guest-stream': () => import('./streams/page/GuestStream.svelte'),
  machines: () => import('./machines/Machines.svelte'),
  people: () => import('./people/People.svelte'),
  classes: () => import('./people/classes/Classes.svelte'),
  'year-end': () => import('./people/year-end/YearEnd.svelte'),
  activity: () => import('./people/Activity.svelte'),
  settings: () => import('./site/Settings.svelte'),
  webhooks: () => import('./webhooks/Webhooks.svelte'),
  platforms: () => import('./lti/platforms/Platforms.svelte'),
  join: () => import('./lti/join/Join.svelte'),
  account: () => import('./account/Account.svelte'),
  login: () => import('./entrance/Login.svelte'),
  setup: () => import('./entrance/Setup.svelte'),
  invite: () => import('./entrance/Invite.svelte'),
  password: () => import('./entrance/ChoosePassword.svelte'),
  'mail-link': () => import('./mail/MailLink.svelte'),
  guest: () => import('./guest/Guest.svelte'),
  embed: () => import('./embed/Embed.svelte'),
  'embed-link': () => import('./embed/EmbedLink.svelte'),
  'guest-collection': () => import('./guest/GuestCollection.svelte'),
  'embed-collection': () => import('./embed/EmbedCollection.svelte'),
  'embed-collection-link': () => import('./embed/EmbedCollection.svelte'),
  'hand-in': () => import('./hand-in/HandIn.svelte'),
  help: () => import('./help/Help.svelte'),
  unknown: () => import('./shell/Unknown.svelte'),
};
