import { expect, it, vi } from 'vitest';
import { exceedsHome, type Shared } from '../../src/video/audience/reach';
import { whoCanOpen } from '../../src/library/sharing/share-video';
import { chosenNames, describeOwn, whoCanWatch } from '../../src/video/audience/who-can-watch';

// The real module needs the history of a browser.
vi.mock('../../src/utilities/routing/navigation.svelte', () => ({ navigation: {} }));

const [YOU, GUESTS, EVERYONE] = [{ kind: 'you' }, { kind: 'guests' }, { kind: 'public' }];
const [CLASS, STAFF] = ['Biology 101', 'staff'].map((name) => ({ kind: 'group', name }));

function video(audience: Partial<Shared['audience']>): Shared {
  const nobody = { visibility: 'private', own: [YOU], home: [], editors: [], withheld: null, wider_than_home: false };
  return { visibility: 'private', available_from: '2100-01-02T12:00:00Z', audience: { ...nobody, ...audience } };
}

it.each([
  [{ own: [YOU, GUESTS] }, 'You and guests with a link'],
  [{ own: [{ kind: 'internal' }, GUESTS] }, 'Everyone with an account and guests with a link'],
  [{ home: [CLASS, GUESTS] }, 'You, Biology 101 and guests with a link'],
  [{ home: [EVERYONE] }, 'Everyone'],
  [{ home: [{ kind: 'of a later version' }] }, 'You and other people'],
  [{ home: [STAFF], lent: [CLASS] }, 'You, staff and Biology 101'],
  [{ own: [YOU, GUESTS], home: [CLASS, GUESTS], lent: [CLASS] }, 'You, Biology 101 and guests with a link'],
  [{ own: [EVERYONE], withheld: 'ended' }, 'Only the owner and the editors, because its time has ended. Before: Everyone'],
  [{ editors: [STAFF] }, 'You. Editors: staff'],
  [{ own: [EVERYONE], withheld: 'draft' }, 'Not shown yet. Later: Everyone'],
])('the page says who can watch in one list: %#', (audience, text) => {
  // American English has a comma before the last item.
  expect(whoCanWatch(video(audience)).replace(', and ', ' and ')).toBe(text);
});

it('a scheduled video names its time', () => {
  expect(whoCanWatch(video({ withheld: 'scheduled' }))).toMatch(/^Only the owner and the editors until .*2100.*Then: You$/);
});

it.each([
  [{ visibility: 'public', home: [EVERYONE] }, 'Everyone can open the link.'],
  [{ home: [CLASS], editors: [STAFF] }, 'The link works only for Biology 101 and staff.'],
  [{ own: [YOU, GUESTS] }, 'Nobody else can open the link yet. Guests can watch with a guest link.'],
  [{ visibility: 'public', withheld: 'hand-in' }, 'For now, only the owner and the editors can open the link.'],
])('the page says who can open the address: %#', (audience, text) => {
  expect(whoCanOpen(video(audience))).toBe(text);
});

it('a card at home names the people whom the collection lacks', () => {
  const videos = [{ own: [EVERYONE], wider_than_home: true }, { own: [YOU, GUESTS] }, { home: [CLASS, GUESTS] }].map(video);
  expect(videos.map((one) => exceedsHome(one) && describeOwn(one))).toEqual(['Everyone', 'Guests with a link', false]);
});

it('without an answer from the server, nothing claims to be unshared', () => {
  expect(chosenNames({ visibility: 'private' })).toBeNull();
  expect(whoCanWatch({ visibility: 'private' })).toBe('Chosen people');
  expect(whoCanWatch({ visibility: 'private', home: { visibility: 'public' } })).toBe('Everyone');
});
