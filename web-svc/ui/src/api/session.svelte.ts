/** Reactive state of who is signed in. One per page, like the cookie behind it. */

import type { SessionState, User } from './accounts/accounts';
import { acceptInvitation, getSession, setUp, signIn, signOut } from './accounts/signing-in';
import { whenSignedOut } from './client';
import { isIsolated } from '../utilities/routing/isolation';
import type { NewAccount } from './accounts/invitations';

const RETRY_MS = 5_000;

class Session {
  #state: SessionState | null = $state.raw(null);
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** True after the first answer, or after the first try without one. */
  settled: boolean = $state(false);

  /** True if a request has failed because the session had ended. */
  wasRefused = false;

  constructor() {
    whenSignedOut(() => {
      if (!this.#state?.user) return;
      this.wasRefused = true;
      void this.load();
    });
  }

  /** False until the server has answered for the first time. */
  get known(): boolean {
    return this.#state !== null;
  }

  get user(): User | null {
    return this.withoutFactor ? null : (this.#state?.user ?? null);
  }

  /** A person who has to set up a second factor. Until then, they count as signed out, as they do on the server. */
  get withoutFactor(): User | null {
    return this.#state?.needs_second_factor ? this.#state.user : null;
  }

  /** No accounts exist, and this browser may do everything. */
  get open(): boolean {
    return this.#state?.open ?? false;
  }

  get needsSetup(): boolean {
    return this.#state?.needs_setup ?? false;
  }

  get signedOut(): boolean {
    return this.known && !this.user;
  }

  /** True for people with an account of their own, which the administrator of an open installation is not. */
  get hasAccount(): boolean {
    return this.user !== null && !this.open;
  }

  /** True for people in a course of a learning platform. */
  get hasCourses(): boolean {
    return this.#state?.has_courses ?? false;
  }

  get mayUpload(): boolean {
    return this.user !== null && this.user.role !== 'viewer';
  }

  /** The groups that the person leads. */
  get leads(): string[] {
    return this.user?.leads ?? [];
  }

  get isAdmin(): boolean {
    return this.user?.role === 'admin';
  }

  /** The name of the identity provider, if people can sign in with one. */
  get provider(): string | null {
    return this.#state?.provider ?? null;
  }

  get sendsMail(): boolean {
    return this.#state?.sends_mail ?? false;
  }

  /** Asks the server, and again a little later if it does not answer. */
  async load(): Promise<void> {
    clearTimeout(this.#timer);
    try {
      if (!isIsolated) this.#state = await getSession();
    } catch {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => void this.load(), RETRY_MS);
    }
    this.settled = true;
  }

  async signIn(name: string, password: string, code?: string): Promise<void> {
    this.#state = await signIn(name, password, code);
  }

  async setUp(name: string, password: string, token: string | null): Promise<void> {
    this.#state = await setUp(name, password, token);
  }

  /** Creates an account with an invitation. */
  async join(invitation: string, account: NewAccount): Promise<void> {
    this.#state = await acceptInvitation(invitation, account);
  }

  /** Loads the page anew, so that nothing stays that only the person who signed out may see. */
  async signOut(): Promise<void> {
    const providerPage = await signOut();
    // The browser may keep this document in its memory, and show it again after a click on the back button.
    addEventListener('pagehide', () => (document.body.hidden = true));
    addEventListener('pageshow', () => location.reload());
    location.assign(providerPage ?? '/');
  }
}

export const session = new Session();
