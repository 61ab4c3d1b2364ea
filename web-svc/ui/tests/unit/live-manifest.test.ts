import { expect, it, vi } from 'vitest';
import { configureLive } from '../../src/video/player/live/live-manifest';

vi.mock('shaka-player/dist/shaka-player.dash-es2021.js', () => ({
  default: { media: { ManifestParser: { registerParserByMime: () => undefined } } },
}));

/** The hints that a player gets from a manifest with these marks. */
function hintsOf(...schemes: string[]): unknown {
  const onListed = vi.fn();
  const configure = vi.fn();
  configureLive({ configure, getNetworkingEngine: () => null } as never, onListed);
  const children = schemes.map((schemeIdUri) => ({ tagName: 'SupplementalProperty', attributes: { schemeIdUri }, children: [] }));
  const settings = configure.mock.lastCall?.[0] as { manifest: { dash: { manifestPreprocessorTXml(mpd: object): void } } };
  settings.manifest.dash.manifestPreprocessorTXml({ tagName: 'MPD', attributes: { type: 'dynamic' }, children });
  return onListed.mock.lastCall?.[1];
}

it('the marks of a live manifest reach the player', () => {
  expect(hintsOf()).toEqual({ isInGap: false, isBusy: false });
  expect(hintsOf('urn:tritontube:busy')).toEqual({ isInGap: false, isBusy: true });
  expect(hintsOf('urn:tritontube:gap', 'urn:tritontube:busy')).toEqual({ isInGap: true, isBusy: true });
});
