<!-- Phones hide the top bar beside a player. This line tells visitors whose site they are on. -->
<script lang="ts">
  import { Search } from 'lucide';
  import { site } from '../../components/branding/site.svelte';
  import SiteMark from '../../components/branding/SiteMark.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';

  const { name, logo, hide_name } = $derived(site.current);
</script>

<div class="line">
  <a class="brand" href="/" aria-label={m.shell_brand({ name })}><SiteMark {name} {logo} {hide_name} /></a>
  <a class="icon-button" href="/search" aria-label={m.shell_search()}><Icon icon={Search} /></a>
  <a class="button quiet" href={loginPath(navigation.path)}>{m.shell_sign_in()}</a>
</div>

<style>
  .line {
    display: flex;
    align-items: center;
    margin: calc(-1 * var(--space-2)) calc(-1 * var(--space-2)) var(--space-3) 0;
    padding-bottom: var(--space-1);
  }

  .brand {
    flex: 1;
    min-width: 0;
  }

  @media (min-width: 40rem) {
    .line {
      display: none;
    }
  }
</style>
