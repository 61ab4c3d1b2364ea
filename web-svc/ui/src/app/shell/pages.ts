/** The pages by their route. All but the home page load when somebody opens them. Each gets the fields of its route as props. */

import type { Component } from 'svelte';
import Home from '../home/Home.svelte';
import type { Route } from '../../utilities/routing/route';

type PropsOf<Name extends Route['page']> = Omit<Extract<Route, { page: Name }>, 'page'>;
type Loader<Name extends Route['page']> = () => Promise<{ default: Component<PropsOf<Name>> }>;

export const PAGES: { [Name in Route['page']]: Loader<Name> } = {
  // Most visits begin here, so its code is in the first file. Otherwise, phones would wait longer.
  home: () => Promise.resolve({ default: Home }),
  videos: () => import('../home/Videos.svelte'),
  history: () => import('../home/History.svelte'),
  about: () => import('../home/About.svelte'),
  channels: () => import('../../library/channels/Channels.svelte'),
  channel: () => import('../channel/Channel.svelte'),
  collections: () => import('../../library/collections/Collections.svelte'),
  collection: () => import('../collection/Collection.svelte'),
  saved: () => import('../collection/Saved.svelte'),
  studio: () => import('../studio/Studio.svelte'),
  questions: () => import('../../library/comments/Questions.svelte'),
  trash: () => import('../home/Trash.svelte'),
  search: () => import('../../library/search/Search.svelte'),
  watch: () => import('../watch/Watch.svelte'),
  'old-address': () => import('../watch/OldAddress.svelte'),
  edit: () => import('../edit/Edit.svelte'),
  cut: () => import('../cut/Cut.svelte'),
  statistics: () => import('../../library/statistics/Statistics.svelte'),
  upload: () => import('../upload-page/Upload.svelte'),
  record: () => import('../record/Record.svelte'),
  streams: () => import('../../library/live/streams/Streams.svelte'),
  stream: () => import('../../library/live/streams/StreamSetup.svelte'),
  live: () => import('../../library/live/page/StreamPage.svelte'),
  'guest-stream': () => import('../../library/live/page/GuestStream.svelte'),
  machines: () => import('../../site/machines/Machines.svelte'),
  moderation: () => import('../../site/people/moderation/Moderation.svelte'),
  people: () => import('../../site/people/People.svelte'),
  classes: () => import('../../site/people/classes/Classes.svelte'),
  'year-end': () => import('../../site/people/year-end/YearEnd.svelte'),
  activity: () => import('../../site/people/activity/Activity.svelte'),
  settings: () => import('../../site/settings/Settings.svelte'),
  webhooks: () => import('../../site/webhooks/Webhooks.svelte'),
  platforms: () => import('../../site/lti/platforms/Platforms.svelte'),
  join: () => import('../../site/lti/join/Join.svelte'),
  account: () => import('../../site/account/Account.svelte'),
  login: () => import('../../site/entrance/Login.svelte'),
  setup: () => import('../../site/entrance/Setup.svelte'),
  invite: () => import('../../site/entrance/Invite.svelte'),
  password: () => import('../../site/entrance/ChoosePassword.svelte'),
  'mail-link': () => import('../../site/mail/MailLink.svelte'),
  guest: () => import('../../library/guest/Guest.svelte'),
  embed: () => import('../embed/Embed.svelte'),
  'embed-link': () => import('../embed/EmbedLink.svelte'),
  'guest-collection': () => import('../../library/guest/GuestCollection.svelte'),
  'embed-collection': () => import('../embed/EmbedCollection.svelte'),
  'embed-collection-link': () => import('../embed/EmbedCollection.svelte'),
  'hand-in': () => import('../../library/assignments/hand-in/HandIn.svelte'),
  help: () => import('../../site/help/Help.svelte'),
  unknown: () => import('../../components/feedback/Unknown.svelte'),
};
