import { describe, expect, it } from 'vitest';
import { chosenNames, isListed, widestVisibility, type Shared } from '../../src/sharing/reach';
import { whoCanOpen } from '../../src/sharing/share-video';
import { whoCanWatch } from '../../src/sharing/who-can-watch';

const NOBODY = { users: [], groups: [] };
const CLASS = { users: [], groups: ['Biology 101'] };

function inHome(home: Partial<Shared['home']>, own: Partial<Shared> = {}): Shared {
  const known = { title: 'Cells', visibility: 'private', shared_with: NOBODY, has_links: false, ...home } as const;
  return { visibility: 'private', shared_with: NOBODY, home: known, ...own };
}

describe('a video in a collection', () => {
  it.each([
    [inHome({ shared_with: CLASS }), 'You, and Biology 101 through the collection'],
    [inHome({ has_links: true }), 'You, and guests with a link through the collection'],
    [inHome({ visibility: 'public' }), 'You, and everyone through the collection'],
    [inHome({ shared_with: null }), 'You, and chosen people through the collection'],
    [inHome({}, { shared_with: { users: ['ada'], groups: [] } }), 'You and ada, and any editors of the collection'],
    [inHome({ shared_with: CLASS }, { visibility: 'public' }), 'Everyone'],
    [inHome({ shared_with: CLASS }, { visibility: 'internal' }), 'Everyone with an account'],
  ] as const)('says who can watch, and why: %#', (video, text) => {
    expect(whoCanWatch(video)).toBe(text);
  });

  it('has no lock if it is open through its home', () => {
    expect(isListed(inHome({ visibility: 'internal' }))).toBe(true);
    expect(isListed(inHome({ visibility: 'unlisted' }))).toBe(false);
    expect(widestVisibility(inHome({ visibility: 'unlisted' }, { visibility: 'internal' }))).toBe('unlisted');
    expect(whoCanOpen(inHome({ visibility: 'public' }))).toBe('Everyone can open the link.');
    expect(whoCanOpen(inHome({ shared_with: CLASS }))).toBe('The link works only for Biology 101.');
  });

  it('does not claim to be unshared if the audience of its home is unknown', () => {
    expect(chosenNames(inHome({ shared_with: null }))).toBeNull();
  });
});

describe('a withheld video', () => {
  const scheduled = inHome({ visibility: 'public' }, { available_from: '2100-01-02T12:00:00Z' });

  it('names its audience only for the time after it appears', () => {
    expect(whoCanWatch(scheduled)).toMatch(/^Only the owner and the editors until .*2100.*Then: You, and everyone/);
    expect(whoCanWatch(scheduled, Date.parse('2100-01-03T00:00:00Z'))).toMatch(/^You, and everyone/);
    expect(whoCanOpen(scheduled)).toMatch(/^For now, only/);
  });

  it('waits for its release after a hand-in', () => {
    const hand_in = { from: 'Ada', was_signed_in: false, released: false };
    expect(whoCanWatch(inHome({ shared_with: CLASS }, { hand_in }))).toMatch(/until it is released/);
    expect(whoCanWatch(inHome({ shared_with: CLASS }, { hand_in: { ...hand_in, released: true } }))).toMatch(/^You/);
  });
});
