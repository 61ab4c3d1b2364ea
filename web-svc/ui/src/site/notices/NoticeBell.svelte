<script lang="ts">
  import { Bell } from 'lucide';
  import { onMount } from 'svelte';
  import Icon from '../../components/Icon.svelte';
  import { loadOrExplain } from '../../utilities/load-code';
  import { m } from '../../paraglide/messages';
  import { Unread } from './unread.svelte';

  const unread = new Unread();
  let open = $state(false);
  // The list has the texts of all findings, so it loads when somebody opens it.
  let NoticePanel: (typeof import('./NoticePanel.svelte'))['default'] | null = $state.raw(null);

  onMount(() => unread.follow());

  async function show(): Promise<void> {
    NoticePanel ??= (await loadOrExplain(() => import('./NoticePanel.svelte')))?.default ?? null;
    open = NoticePanel !== null;
  }
</script>

<button
  class="icon-button bell"
  type="button"
  aria-label={unread.count > 0 ? m.notices_unread({ count: unread.count }) : m.notices_title()}
  aria-haspopup="dialog"
  aria-expanded={open}
  onclick={show}
>
  <Icon icon={Bell} />
  {#if unread.count > 0}<span class="count" aria-hidden="true">{unread.count > 9 ? '9+' : unread.count}</span>{/if}
</button>
{#if NoticePanel}<NoticePanel bind:open onRead={() => unread.clear()} />{/if}

<style>
  .bell {
    position: relative;
  }

  .count {
    position: absolute;
    top: 2px;
    left: 50%;
    min-width: 1.125rem;
    padding: 0 0.25rem;
    border-radius: 1rem;
    background: var(--accent);
    box-shadow: 0 0 0 2px var(--shell);
    color: var(--on-accent);
    font-size: 0.6875rem;
    font-weight: 700;
    line-height: 1.125rem;
  }
</style>
