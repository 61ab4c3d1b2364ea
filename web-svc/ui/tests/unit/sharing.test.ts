import { mount } from 'svelte';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { RequestFailed } from '../../src/api/problem';
import { aboutLink, embedCode, endsInDays, explainLinkPassword, tokenOf, type ShareLink } from '../../src/api/library/share-urls';
import { shareVideo } from '../../src/library/sharing/share-video';

// The real module needs the history of a browser.
vi.mock('../../src/utilities/routing/navigation.svelte', () => ({ navigation: {} }));

vi.mock('svelte', async (original) => ({ ...(await original<object>()), mount: vi.fn() }));
vi.mock('../../src/library/sharing/ShareDialog.svelte', () => ({ default: () => undefined }));

afterEach(() => vi.unstubAllGlobals());

const ORIGIN = 'https://videos.example';
const link: ShareLink = {
  id: '1', name: null, url: `${ORIGIN}/s/a-b_c`, has_password: true, download: false,
  expires_at: '2026-12-20T12:00:00Z', created_at: '2026-12-13T12:00:00Z',
};

describe('a guest link', () => {
  it('says how it is protected and when it ends', () => {
    expect(aboutLink(link, 'en')).toBe('Password · until December 20, 2026');
    expect(aboutLink({ ...link, has_password: false, download: true, expires_at: null })).toBe('Until you end it · can download');
  });

  it('ends with its last day, or never', () => {
    expect(endsInDays(7, Date.parse('2026-12-27T15:23:00'))).toBe(new Date('2027-01-03T23:59:59').toISOString());
    expect(endsInDays(0, 0)).toBeUndefined();
  });

  it('has its token at the end of the address', () => {
    expect(tokenOf(link)).toBe('a-b_c');
  });

  it.each([[401, 'Wrong password'], [429, 'Too many tries']])('that refuses with %i says: %s', (status, what) => {
    expect(explainLinkPassword(new RequestFailed({ type: 'about:blank', title: 'x', status })).what).toBe(what);
  });
});

describe('the code for another website', () => {
  const video = { id: 'abc', title: '"><script>alert(1)</script> & more', width: 1080, height: 1920 };

  it('keeps the shape of the video, and its title cannot add markup', () => {
    const code = embedCode(ORIGIN, video);
    expect(code).toContain(`src="${ORIGIN}/embed/abc"`);
    expect(code).toContain('aspect-ratio: 1080/1920');
    expect(code).toContain('title="&quot;&gt;&lt;script&gt;alert(1)&lt;/script&gt; &amp; more"');
  });

  it('uses a guest link if there is one', () => {
    expect(embedCode(ORIGIN, { ...video, width: null, height: null }, 'a-b_c')).toMatch(/\/embed\/s\/a-b_c".*16\/9/);
  });
});

it('sharing starts from the people who can watch the video now, and not from those in an old list', async () => {
  const video = { id: 'a', shared_with: { users: ['ada'], groups: [] } };
  vi.stubGlobal('document', { querySelector: () => null });
  vi.stubGlobal('fetch', () => Response.json(video));
  await shareVideo('a');
  expect(vi.mocked(mount).mock.lastCall?.[1].props).toMatchObject({ video });
});
