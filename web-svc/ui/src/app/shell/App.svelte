<script lang="ts">
  import { tick, untrack, type Component } from 'svelte';
  import Toast from '../../components/feedback/Toast.svelte';
  import { overload } from '../../api/overload';
  import { explain } from '../../api/problem';
  import Notice from '../../components/feedback/Notice.svelte';
  import { keepFocus } from '../../utilities/keyboard/focus';
  import { language } from '../../utilities/language.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { isReachable } from '../../utilities/load-code';
  import { followLink, navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath, type Route } from '../../utilities/routing/route';
  import { isIsolated } from '../../utilities/routing/isolation';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { rememberLanguage } from '../../site/mail/remember-language';
  import { PAGES } from './pages';
  import { connection } from '../../api/offline/connection.svelte';
  import { removeExpiredWork } from '../../api/offline/kept-work';
  import { deliverReports, startDelivery } from '../../api/offline/reports';
  import { m } from '../../paraglide/messages';
  import { recordingStatus } from '../record/recording-status.svelte';
  import Shell from './Shell.svelte';
  import { site } from '../../components/branding/site.svelte';
  import { uploadStatus } from '../../video/file-sender/upload-status.svelte';
  import { dropFirstPlayer, expectAdoption } from '../../video/player/start/first-player';
  import { openVideo } from '../watch/open-video.svelte';
  import { prepareCode, prepareVideo } from '../watch/prepare';

  interface Props {
    /** The course of a learning platform has its own frame and fewer pages. */
    Frame?: typeof Shell;
    pages?: typeof PAGES;
  }
  const { Frame = Shell, pages = PAGES }: Props = $props();

  /** Pages from which people open videos. */
  const LISTS: Route['page'][] = ['home', 'videos', 'search', 'history', 'collection', 'channel', 'saved'];

  /** Pages that stay in full screen when the next video changes their address. */
  const PLAYS_ON: Route['page'][] = ['watch', 'guest-collection'];

  /** Pages that need no account. Those of embedded players do not either. */
  const WITHOUT_ACCOUNT: Route['page'][] = ['login', 'invite', 'password', 'mail-link', 'guest', 'guest-collection', 'guest-stream', 'hand-in', 'help'];

  /** The page in the document. It stays until the code of the next one has arrived. */
  let shown: { route: Route; path: string; Page: Component<Route> } | null = $state.raw(null);
  let failure: unknown = $state.raw(null);
  let main: HTMLElement | undefined = $state();

  keepFocus();
  overload.showWait = () => toaster.showIfFree(m.errors_busy());
  // A sandboxed frame cannot read the answer to the check.
  if (!isIsolated) connection.watch();
  void session.load();
  const firstPath = location.pathname;

  $effect(() => void show(navigation.route));

  removeExpiredWork();
  startDelivery();
  $effect(() => {
    if (session.known) untrack(() => void deliverReports());
  });

  /** The route whose code could not load without a connection. */
  let missed: Route | undefined;

  connection.whenBack(() => {
    // Some browsers remember a failed import. The page then reloads, which would end uploads and recordings.
    if (missed === navigation.route && !uploadStatus.sending && !recordingStatus.label) void show(missed);
    missed = undefined;
  });

  connection.whenBack(() => {
    for (const image of document.images) if (image.complete && image.naturalWidth === 0) image.setAttribute('src', image.src);
  });

  async function show(route: Route): Promise<void> {
    if (location.pathname !== firstPath) dropFirstPlayer();
    try {
      const { default: Page } = await pages[route.page]();
      const left = shown && shown.path !== location.pathname ? shown.path : null;
      if (left && (await navigation.beforeLeaving?.()) === false) return navigation.go(left);
      if (route !== navigation.route) return;
      shown = { route, path: location.pathname, Page: Page as Component<Route> };
      openVideo.follow(route, shown.Page);
      await tick();
      navigation.shown(main);
      expectAdoption();
      if (!PLAYS_ON.includes(route.page) && document.fullscreenElement) void document.exitFullscreen();
      if (LISTS.includes(route.page)) prepareCode();
    } catch (error) {
      dropFirstPlayer();
      if (!shown) failure = error;
      // After an update of the server, the files of the old page are gone. Without a connection, a reload would only end uploads.
      else if (await isReachable()) location.reload();
      else {
        missed = route;
        toaster.show(m.errors_opens_later());
        void connection.check();
      }
    }
  }

  /** Somebody may have signed in or out in another tab, or changed who can watch new uploads. */
  function refreshSession(): void {
    if (document.hidden || isIsolated || launch.token) return;
    void session.load();
    void site.load();
  }

  /** The back button can show this document from the browser's memory, although somebody has signed out since. */
  function refreshRestored({ persisted }: PageTransitionEvent): void {
    if (persisted) void session.load();
  }

  /** The minimum time between two reloads, because web services can disagree for a while about who is signed in. */
  const RELOAD_PAUSE_MS = 5_000;

  /** The person who has used this document. */
  let person: string | undefined;

  const current = $derived(session.hasAccount ? session.user?.id : session.withoutFactor?.id);

  $effect(() => {
    if (person && current !== person) untrack(startAnew);
    else person = current;
  });

  /**
   * Reloads the page, because it still shows the earlier person's videos. During uploads and recordings, opens their page instead,
   * which asks people to sign in. The edit form stays, so that its text is not lost.
   */
  function startAnew(): void {
    if (recordingStatus.label) navigation.go('/record');
    else if (uploadStatus.sending) navigation.go('/upload');
    else if (!navigation.beforeLeaving) setTimeout(reload, Math.max(0, RELOAD_PAUSE_MS - performance.now()));
  }

  /** Somebody whose request was refused signs in, and then finds their text again. */
  function reload(): void {
    if (session.wasRefused && session.signedOut && !launch.token && window === top) location.assign(loginPath(navigation.path));
    else location.reload();
  }

  // The sign-in page sets up a demanded second factor. Recordings and unsaved forms stay, and offer to sign in.
  $effect(() => {
    const { page } = navigation.route;
    if (!session.withoutFactor || WITHOUT_ACCOUNT.includes(page) || page.startsWith('embed')) return;
    untrack(() => {
      if (!recordingStatus.label && !navigation.beforeLeaving) navigation.replace(loginPath(navigation.path));
    });
  });

  $effect(() => {
    if (session.sendsMail && session.hasAccount && session.user && !launch.token) rememberLanguage(session.user, language.current);
  });

  function warnBeforeLeaving(event: BeforeUnloadEvent): void {
    if (uploadStatus.sending) event.preventDefault();
  }
</script>

<svelte:document
  onclickcapture={prepareVideo}
  onclick={followLink}
  onvisibilitychange={refreshSession}
  onpointerover={prepareVideo}
  onpointerdown={prepareVideo}
  onfocusin={prepareVideo}
/>
<svelte:window onbeforeunload={warnBeforeLeaving} onpageshow={refreshRestored} />

{#if shown}
  {const { Page, route, path } = $derived(shown)}
  <Frame page={route.page} bind:main>
    {#if route.page !== 'watch'}{#key path}<Page {...route} />{/key}{/if}
    {#each openVideo.page ? [openVideo.page] : [] as opened (opened.key)}<opened.Page {...opened.route} />{/each}
  </Frame>
  <Toast />
{:else if failure}
  <Notice error={explain(failure)} />
{/if}
