<!-- Removes or disables a person, after it has shown what depends on the account. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { changeUser, removeUser, type User } from '../../api/accounts/accounts';
  import { getBelongings, getStaff, handOver, type Belongings } from '../../api/accounts/people';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import AttendanceLoss from '../../library/statistics/attendance/AttendanceLoss.svelte';

  interface Props {
    person: User;
    /** False if the person can only be disabled. */
    removes: boolean;
    onEnd(): void;
    onDone(): void;
  }
  const { person, removes, onEnd, onDone }: Props = $props();

  const attempt = new Attempt();
  let belongings = $state.raw<Belongings | null>(null);
  let staff = $state.raw<User[]>([]);
  let heirName = $state('');
  let keepsLinks = $state(false);
  let erasesName = $state(false);
  let erasesReplies = $state(false);
  let wantsTrash = $state(false);

  // During an upgrade, an older web service may answer, which knows no streams.
  const streams = $derived(belongings?.streams ?? 0);
  const loans = $derived(belongings?.loans ?? 0);
  const heirs = $derived(staff.filter(({ id }) => id !== person.id));
  const heir = $derived(heirs.find(({ name }) => name === heirName));
  const uploaded = $derived(heir ? 0 : (belongings?.uploaded ?? 0));
  const handedIn = $derived(belongings?.handed_in ?? 0);
  const trashes = $derived(wantsTrash && uploaded + handedIn > 0);
  const removal = $derived({ erase_name: erasesName, erase_replies: erasesReplies || undefined, trash_videos: trashes });
  const links = $derived(
    (belongings?.links ?? []).map((link) => ({ ...link, keeper: link.keeper ?? (link.is_own ? heir?.display_name : null) })),
  );

  onMount(() => attempt.load(load));

  async function load(): Promise<void> {
    [belongings, staff] = await Promise.all([getBelongings(person.id), getStaff()]);
  }

  async function disable(): Promise<void> {
    await changeUser(person.id, { disabled: true });
    toaster.show(m.people_disabled({ name: person.display_name }));
  }

  async function end(action: () => Promise<void>): Promise<void> {
    const pass = async () => void (belongings = await handOver(person.id, { owner: heir?.name, keep_links: keepsLinks }));
    if ((heir || keepsLinks) && !(await attempt.run(pass))) return;
    if (!(await attempt.run(action))) return;
    onEnd();
    onDone();
  }
</script>

<p>
  {removes ? m.people_remove_hint() : m.people_disable_hint()}
  {#if removes && !person.disabled}{m.people_remove_or_disable()}{/if}
</p>
{#if belongings && belongings.videos + belongings.collections + streams + loans > 0}
  <label class="field">
    {m.people_heir({ videos: belongings.videos, collections: belongings.collections })}
    <select class="input" bind:value={heirName}>
      <option value="">{m.people_no_heir()}</option>
      {#each heirs as { name, display_name } (name)}<option value={name}>{display_name} ({name})</option>{/each}
    </select>
    {#if streams > 0}<span class="hint">{m.people_heir_streams({ streams })}</span>{/if}
    {#if removes && !heir && !trashes}<span class="hint">{m.people_remove_videos()}</span>{/if}
  </label>
{/if}
{#if loans > 0}
  <div class={['notice', { warning: !heir && !keepsLinks }]}>
    <div>
      <strong>{m.people_loans({ loans })}</strong>
      <p>{heir || keepsLinks ? m.people_loans_kept() : m.people_loans_end()}</p>
      {#if !heir && !links.some((link) => link.keeper)}
        <label class="check-row"><input class="check" type="checkbox" bind:checked={keepsLinks} />{m.people_keep_loans()}</label>
      {/if}
    </div>
  </div>
{/if}
{#if links.length > 0}
  <div class="notice warning">
    <div>
      <strong>{m.people_ending_links()}</strong>
      {#if links.some((link) => link.keeper)}
        <label class="check-row"><input class="check" type="checkbox" bind:checked={keepsLinks} />{m.people_keep_links()}</label>
      {/if}
      {#each links as { title, name, is_hand_in, keeper }, index (index)}
        {const kind = $derived(is_hand_in ? m.collections_hand_in_link() : m.people_guest_link())}
        {const loss = $derived(is_hand_in ? m.desk_gets_new_link() : m.people_link_ends())}
        {const fate = $derived(keepsLinks && keeper ? m.people_link_kept({ name: keeper }) : loss)}
        <p>{[title, kind, name, fate].filter(Boolean).join(' · ')}</p>
      {/each}
    </div>
  </div>
{/if}
{#if removes && belongings?.attendance.length}<AttendanceLoss cause="person" collections={belongings.attendance} />{/if}
{#if removes && belongings}
  <div>
    <label class="check-row"><input class="check" type="checkbox" bind:checked={erasesName} />{m.people_erase_name()}</label>
    <label class="check-row"><input class="check" type="checkbox" bind:checked={erasesReplies} />{m.people_erase_replies()}</label>
    {#if uploaded + handedIn > 0}
      <label class="check-row">
        <input class="check" type="checkbox" bind:checked={wantsTrash} />{m.people_trash_videos({ uploaded, handedIn })}
      </label>
      {#if trashes}<p class="muted">{m.people_trash_videos_hint()}</p>{/if}
    {/if}
  </div>
{/if}
{#if attempt.error}<Notice error={attempt.error} />{/if}
<div class="form-buttons">
  <button class="button" type="button" data-focus onclick={onDone}>{removes ? m.people_keep() : m.shell_cancel()}</button>
  {#if !person.disabled}
    <button class={['button', { primary: !removes }]} type="button" disabled={attempt.busy} onclick={() => void end(disable)}>
      {removes ? m.people_disable_instead() : m.people_disable()}
    </button>
  {/if}
  {#if removes}
    <button
      class="button danger"
      type="button"
      disabled={attempt.busy || !belongings}
      onclick={() => void end(() => removeUser(person.id, removal))}
    >
      {m.people_remove()}
    </button>
  {/if}
</div>

<style>
  .notice {
    overflow-wrap: anywhere;
  }

  .form-buttons {
    flex-wrap: wrap;
  }
</style>
