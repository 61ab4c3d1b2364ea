<script lang="ts">
  import { Clock, Inbox, Link, Lock } from 'lucide';
  import { audienceName } from '../api/audiences';
  import Icon from '../components/Icon.svelte';
  import { formatDate, formatList } from '../lib/format';
  import { m } from '../paraglide/messages';
  import { awaitsRelease, chosenNames, isListed, widestVisibility, withheldUntil, type Shared } from '../sharing/reach';
  import { whoCanOpen } from '../sharing/share-video';

  interface Props {
    shared: Shared & { has_links?: boolean | null };
    /** True on the page of the video's home, which already says who can watch. */
    isAtHome?: boolean;
  }
  const { shared, isAtHome = false }: Props = $props();

  // Only for videos that fewer people can find than the page that shows them.
  const mark = $derived.by(() => {
    if (awaitsRelease(shared)) return { icon: Inbox, text: m.collections_unreleased() };
    const until = withheldUntil(shared);
    if (until) return { icon: Clock, text: m.collections_scheduled({ date: formatDate(until) }) };
    if (isAtHome || isListed(shared)) return null;
    if (widestVisibility(shared) === 'unlisted') return { icon: Link, text: '' };
    const names = chosenNames(shared);
    const guests = shared.has_links || shared.home?.has_links ? [m.sharing_links()] : [];
    return { icon: Lock, text: names ? formatList([...names, ...guests]) || m.home_not_shared() : '' };
  });
</script>

{#if mark}
  <span class={['audience', { chosen: mark.text }]} title={whoCanOpen(shared)}>
    <Icon icon={mark.icon} />
    {#if mark.text}{mark.text}{:else}<span class="visually-hidden">{audienceName(widestVisibility(shared))}</span>{/if}
  </span>
{/if}
