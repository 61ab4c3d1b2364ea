<script lang="ts">
  import { Clock, Inbox, Link, Lock, Users } from 'lucide';
  import { audienceName } from '../../api/library/audiences';
  import Icon from '../../components/Icon.svelte';
  import { formatDate, formatList } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import { awaitsRelease, exceedsHome, hasEnded, hasGuests, widestVisibility, withheldUntil, type Shared } from '../audience/reach';
  import { chosenNames, describeOwn, whoCanWatch } from '../audience/who-can-watch';

  interface Props {
    shared: Shared;
    /** True on the page of a collection that grants access to the video, because that page already says who can watch. */
    isAtHome?: boolean;
  }
  const { shared, isAtHome = false }: Props = $props();

  // Only for videos whose audience differs from that of the page that shows them.
  const mark = $derived.by(() => {
    if (awaitsRelease(shared)) return { icon: Inbox, text: m.collections_unreleased() };
    if (hasEnded(shared)) return { icon: Clock, text: m.ends_ended() };
    const until = withheldUntil(shared);
    if (until) return { icon: Clock, text: m.collections_scheduled({ date: formatDate(until) }) };
    if (isAtHome) {
      const text = exceedsHome(shared) ? describeOwn(shared) : '';
      return text ? { icon: Users, text } : null;
    }
    const visibility = widestVisibility(shared);
    const guests = hasGuests(shared) ? [m.sharing_links()] : [];
    if (visibility === 'unlisted') return { icon: Link, text: '', label: audienceName(visibility) };
    if (visibility !== 'private') return guests.length > 0 ? { icon: Link, text: formatList(guests) } : null;
    const names = chosenNames(shared);
    return { icon: Lock, text: names ? formatList([...names, ...guests]) || m.home_not_shared() : '', label: m.sharing_restricted() };
  });
</script>

{#if mark}
  <span class={['audience', { chosen: mark.text, state: mark.icon === Inbox || mark.icon === Clock }]} title={whoCanWatch(shared)}>
    <Icon icon={mark.icon} />
    {#if mark.text}{mark.text}{:else}<span class="visually-hidden">{mark.label}</span>{/if}
  </span>
{/if}
