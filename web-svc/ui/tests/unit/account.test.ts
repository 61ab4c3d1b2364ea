import { describe, expect, it } from 'vitest';
import {
  linksWarning,
  explainPasswordChange,
  explainSignIn,
  generatePassword,
  PASSWORD_CHARS_MIN,
  scopesFor,
  setupToken,
  type Role,
  type User,
} from '../../src/api/accounts/accounts';
import { deviceName } from '../../src/site/account/device-name';
import { freeName, userNameFor } from '../../src/components/fields/free-name';
import { explainJoining } from '../../src/api/accounts/invitations';
import { explain, RequestFailed } from '../../src/api/problem';
import { initials } from '../../src/components/initials';

it('a user name that somebody has gets a number, whatever its capital letters', () => {
  expect(freeName('nora', ['Tom'])).toBe('nora');
  expect(freeName('tom', ['Tom', 'tom2'])).toBe('tom3');
});

it('a user name is suggested from the name of the person', () => {
  expect(userNameFor(' Tom  Berger ')).toBe('tom.berger');
  expect(userNameFor('Dr. Jörg Weiß')).toBe('dr.jörg.weiß');
  expect(userNameFor('İpek Yılmaz')).toBe('ipek.yılmaz');
  expect(userNameFor('Ju\u0308rgen')).toBe('jürgen');
  expect(userNameFor(' ')).toBe('');
});

it('a browser is named with its system, as far as they are known', () => {
  const safari = 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_2 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.2 Mobile/15E148 Safari/604.1';
  expect(deviceName(safari)).toBe('Safari on iOS');
  expect(deviceName('Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:146.0) Gecko/20100101 Firefox/146.0')).toBe('Firefox on Windows');
  for (const unknown of [null, '', 'curl/8.5.0']) expect(deviceName(unknown)).toBe('Unknown browser');
});

it('a generated password is long enough, never the same, and has no letters that look alike', () => {
  const passwords = new Set(Array.from({ length: 100 }, generatePassword));
  expect(passwords.size).toBe(100);
  for (const password of passwords) {
    expect(password).toMatch(/^\w{4}-\w{4}-\w{4}-\w{4}$/);
    expect(password).not.toMatch(/[gqli1o0uvs5z2b68]/);
    expect(password.length).toBeGreaterThanOrEqual(PASSWORD_CHARS_MIN);
  }
});

it('the setup token comes from the fragment of the address', () => {
  expect(setupToken('#token=a-b_c')).toBe('a-b_c');
  for (const hash of ['', '#', '#token=', '#other=1']) expect(setupToken(hash)).toBeNull();
});

it('initials have two letters at most', () => {
  expect(initials('Mira Maria Klein')).toBe('MM');
  expect(initials('tom')).toBe('TO');
  expect(initials('frau-keller')).toBe('FK');
  expect(initials(' ')).toBe('');
});

it('a token offers no more than its owner may do', () => {
  expect(scopesFor('viewer').map(({ value }) => value)).toEqual(['read']);
  expect(scopesFor('creator').map(({ value }) => value)).not.toContain('admin');
  expect(scopesFor('admin').map(({ value }) => value)).toContain('admin');
});

it('people lose their guest links to videos that they can no longer manage', () => {
  const person = (role: Role) => ({ display_name: 'Tom', role, disabled: false }) as User;
  expect(linksWarning(person('creator'), 'disabled')).toBe('This permanently ends the guest links that Tom created.');
  expect(linksWarning(person('admin'), 'creator')).toContain('videos of other people');
  expect(linksWarning(person('creator'), 'admin')).toBeNull();
  expect(linksWarning(person('viewer'), 'disabled'), 'viewers have none').toBeNull();
});

it('a refused change of the password names the reason: a wrong current password, or too many tries', () => {
  const told = (status: number) => explainPasswordChange(new RequestFailed({ type: 'about:blank', title: 'x', status })).what;
  expect([403, 429].map(told)).toEqual(['The current password is wrong', 'Too many tries']);
});

describe('a refused sign-in', () => {
  const told = (status: number, detail?: string, explainError = explainSignIn, code?: string) =>
    explainError(new RequestFailed({ type: 'about:blank', title: 'x', status, detail, code }));

  it('says whether the password or the number of tries is the reason', () => {
    expect(told(401).what).toBe('Wrong user name or password');
    expect(told(429).todo).toBe('Wait five minutes, then try again.');
    expect(told(500).what).toBe('x');
  });

  it('asks for a secure address only if there is one', () => {
    for (const explainError of [explainSignIn, explainJoining, explain]) {
      expect(told(403, 'Any text.', explainError, 'tls-required').what).toContain('without encryption');
    }
    expect(told(403, 'Pages of other websites may not change anything here.').why).toContain('other websites');
  });
});
