import { expect, it } from 'vitest';
import { withOwnAddress } from '../../src/site/settings/next-steps.svelte';

const NEW_SITE = { other_devices: 'to-do', https: 'to-do', people: 'to-do', mail: 'to-do', backups: 'to-do' } as const;

it.each([
  ['http://localhost:8080', 'to-do', 'to-do'],
  ['http://[::1]:8080', 'to-do', 'to-do'],
  ['http://nas.example', 'done', 'to-do'],
  ['https://videos.example', 'done', 'done'],
])('the address %s tells of a proxy that the server does not know', (address, other_devices, https) => {
  expect(withOwnAddress(NEW_SITE, new URL(address))).toEqual({ ...NEW_SITE, other_devices, https });
});

it('HTTPS with an expired certificate is not done', () => {
  expect(withOwnAddress({ ...NEW_SITE, https: 'needs-attention' }, new URL('https://videos.example')).https).toBe('needs-attention');
});
