<script lang="ts">
  import { CircleQuestionMark, Info, LogOut, Scale, Settings, ShieldCheck, User } from 'lucide';
  import { MediaQuery } from 'svelte/reactivity';
  import Avatar from '../../../components/Avatar.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../../components/menu/Menu.svelte';
  import { singleKeys } from '../../../utilities/keyboard/single-keys.svelte';
  import { language, languageChoices } from '../../../utilities/language.svelte';
  import { session } from '../../../api/session.svelte';
  import { themeChoice, type Theme } from '../../../utilities/theme.svelte';
  import { m } from '../../../paraglide/messages';
  import { site } from '../../../components/branding/site.svelte';
  import { places } from '../places';

  const user = $derived(session.hasAccount ? session.user : null);
  const isPhone = new MediaQuery('max-width: 39.99rem');
  const label = $derived(user ? m.shell_account({ name: user.display_name }) : m.shell_settings());
  let SignOut: typeof import('../../../site/account/SignOut.svelte').default | null = $state.raw(null);

  const entries: MenuEntry[] = $derived([
    {
      heading: m.shell_appearance(),
      value: themeChoice.current,
      choices: [
        { value: 'system', label: m.shell_theme_system() },
        { value: 'light', label: m.shell_theme_light() },
        { value: 'dark', label: m.shell_theme_dark() },
      ],
      onChoose: (theme) => themeChoice.choose(theme as Theme),
    },
    {
      heading: m.shell_language(),
      value: language.current,
      choices: languageChoices(),
      onChoose: (locale) => language.choose(locale as typeof language.current),
    },
    ...(isPhone.current ? [] : [singleKeyChoice()]),
    ...ownPlaces(),
  ]);

  function singleKeyChoice(): MenuEntry {
    return {
      heading: m.player_single_keys(),
      value: singleKeys.areOn ? 'on' : 'off',
      choices: [
        { value: 'on', label: m.shell_on() },
        { value: 'off', label: m.player_off() },
      ],
      onChoose: (value) => singleKeys.choose(value === 'on'),
    };
  }

  function ownPlaces(): MenuEntry[] {
    // Wider screens have a sidebar for them.
    const withoutTab = isPhone.current ? places().main.filter((place) => !place.isInBar) : [];
    const links: MenuEntry[] = withoutTab.map(({ name, icon, path }) => ({ label: name, icon, href: path }));
    if (session.open) links.push({ label: m.shell_protect(), icon: ShieldCheck, href: '/setup' });
    if (site.current.has_about) links.push({ label: m.channels_about(), icon: Info, href: '/about' });
    links.push({ label: m.shell_help(), icon: CircleQuestionMark, href: '/help' });
    if (site.current.legal_url) links.push({ label: m.shell_legal(), icon: Scale, href: site.current.legal_url });
    if (user) {
      links.push({ label: m.shell_your_account(), icon: Settings, href: '/account' });
      links.push({ label: m.shell_sign_out(), icon: LogOut, onSelect: () => void signOut() });
    }
    return ['line', ...links];
  }

  async function signOut(): Promise<void> {
    try {
      SignOut = (await import('../../../site/account/SignOut.svelte')).default;
    } catch {
      // After an update of the server, the file is gone. Signing out must still work.
      await session.signOut();
    }
  }
</script>

<Menu {label} {entries}>
  {#if user}<Avatar name={user.display_name} />{:else}<Icon icon={session.open ? User : Settings} />{/if}
</Menu>
{#if SignOut && user}<SignOut person={user.id} onStay={() => (SignOut = null)} />{/if}
