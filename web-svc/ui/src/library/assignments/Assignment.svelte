<script lang="ts">
  import { ChevronDown, ChevronRight, Ellipsis, Link2Off, Pencil, QrCode as QrIcon } from 'lucide';
  import { untrack } from 'svelte';
  import { endHandInLink, getHandInLink, type Collection, type HandInLink } from '../../api/library/collections';
  import { hasStatus } from '../../api/accounts/mail';
  import { isAhead } from '../../api/video';
  import type { OpenCollection } from '../collections/open-collection.svelte';
  import CopyField from '../../components/fields/CopyField.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import QrCode from '../../components/QrCode.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatQuota } from '../../utilities/format';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { describeDate, titleOf } from './assignment-texts';
  import AssignmentForm from './AssignmentForm.svelte';
  import HandIns from './HandIns.svelte';
  import Instructions from './Instructions.svelte';
  import { LatestAnswer } from './latest-answer.svelte';
  import WhoIsMissing from './WhoIsMissing.svelte';

  interface Props {
    assignment: HandInLink;
    collection: Collection;
    page: OpenCollection;
    /** The others begin folded. */
    isRecent: boolean;
  }
  const { assignment, collection, page, isRecent }: Props = $props();

  const headingId = $props.id();
  const opening = new Attempt();
  const ending = new Attempt();
  let isUnfolded = $state(untrack(() => isRecent));
  // Without the link, nobody would find an assignment that the collection does not show.
  let showsLink = $state(
    untrack(() => !assignment.listed && assignment.used_bytes === 0 && (isRecent || assignment === page.assignments.at(-1))),
  );
  let edited: HandInLink | null = $state.raw(null);
  let isAsking = $state(false);

  const linkId = $derived(assignment.id);
  const title = $derived(titleOf(assignment));
  const isOpen = $derived(isAhead(assignment.expires_at));
  const entries: MenuEntry[] = $derived([
    { label: m.desk_change(), icon: Pencil, onSelect: () => void opening.run(edit) },
    { label: m.desk_remove(), icon: Link2Off, onSelect: () => (isAsking = true), danger: true },
  ]);

  // A refresh of the page does not load the instructions again.
  const details = new LatestAnswer<HandInLink | null>(async () => (isUnfolded ? untrack(withInstructions) : null));

  async function withInstructions(): Promise<HandInLink> {
    try {
      return await getHandInLink(collection.id, assignment.id);
    } catch (error) {
      // An older web service has no instructions.
      if (hasStatus(error, 405)) return assignment;
      throw error;
    }
  }

  async function edit(): Promise<void> {
    edited = await withInstructions();
  }

  async function showSaved(saved: HandInLink): Promise<void> {
    details.value = saved;
    await page.load();
    toaster.show(m.desk_saved());
  }

  async function remove(): Promise<void> {
    const text = m.desk_removed({ title });
    await endHandInLink(collection.id, assignment.id);
    isAsking = false;
    await page.load();
    toaster.show(text);
  }
</script>

<section aria-labelledby={headingId}>
  <header>
    <div>
      <h2 id={headingId}>
        <button type="button" aria-expanded={isUnfolded} onclick={() => (isUnfolded = !isUnfolded)}>
          <Icon icon={isUnfolded ? ChevronDown : ChevronRight} />{title}
        </button>
      </h2>
      <p class="muted">
        {describeDate(assignment)}
        {#if assignment.video_count}· {m.desk_hand_in_count({ count: assignment.video_count })}{/if}
      </p>
    </div>
    {#if isOpen}
      <button class="button" type="button" aria-expanded={showsLink} onclick={() => (showsLink = !showsLink)}>
        <Icon icon={QrIcon} />{m.desk_link()}
      </button>
    {/if}
    <Menu label={m.shell_more_about({ title })} {entries}><Icon icon={Ellipsis} /></Menu>
  </header>
  {#if opening.error}<Notice error={opening.error} />{/if}
  {#if isOpen && showsLink}
    <div class="panel">
      <CopyField label={m.desk_link_field()} value={assignment.url} />
      <p class="muted">{m.desk_link_hint({ space: formatQuota(assignment.used_bytes, assignment.quota_bytes) })}</p>
      <QrCode text={assignment.url} />
    </div>
  {/if}
  {#if isUnfolded}
    {#if details.error}<Notice error={details.error} />{/if}
    {#if details.value?.instructions}<Instructions text={details.value.instructions} lines={3} />{/if}
    {#if !session.open}<WhoIsMissing {collection} {linkId} canRemind={isOpen && Boolean(assignment.listed) && !collection.archived} />{/if}
    <HandIns {assignment} {collection} {page} />
  {/if}
</section>

{#if edited}<AssignmentForm {collection} assignment={edited} onSave={showSaved} onClose={() => (edited = null)} />{/if}

{#if isAsking}
  <Dialog title={m.desk_remove_title({ title })} bind:open={isAsking}>
    <p>{m.desk_remove_hint()}</p>
    {#if ending.error}<Notice error={ending.error} />{/if}
    {#snippet footer()}
      <button class="button" type="button" data-focus onclick={() => (isAsking = false)}>{m.home_keep()}</button>
      <button class="button danger" type="button" disabled={ending.busy} onclick={() => void ending.run(remove)}>{m.desk_remove()}</button>
    {/snippet}
  </Dialog>
{/if}

<style>
  section,
  .panel {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
  }

  section ~ :global(section) {
    padding-top: var(--space-6);
    border-top: 1px solid var(--line);
  }

  .panel {
    max-width: 36rem;
  }

  header {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }

  header > div {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  h2 button {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    padding: 0;
    border: 0;
    background: none;
    color: inherit;
    font: inherit;
    text-align: start;
    cursor: pointer;
  }
</style>
