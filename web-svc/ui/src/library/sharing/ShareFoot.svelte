<script lang="ts">
  import { CircleAlert, Link, Send } from 'lucide';
  import CopyButton from '../../components/fields/CopyButton.svelte';
  import Icon from '../../components/Icon.svelte';
  import { formatDuration, parseDuration } from '../../utilities/format';
  import { session } from '../../api/session.svelte';
  import { OTHER_DEVICES_GUIDE } from './share-video';
  import { m } from '../../paraglide/messages';

  interface Props {
    title: string;
    /** The path of the page that people share. */
    pathAt(start_s?: number): string;
    duration_ms?: number | null;
    /** Undefined if there is no player. */
    position_s?: number;
    note: string;
    /** True also shows the link itself. */
    showsLink?: boolean;
    onDone(): void;
  }
  const { title, pathAt, duration_ms = null, position_s, note, showsLink = false, onDone }: Props = $props();

  const id = $props.id();
  let startsLater = $state(false);
  // svelte-ignore state_referenced_locally
  let start = $state(formatDuration(Math.floor(position_s ?? 0) * 1000));
  const start_ms = $derived(parseDuration(start));
  /** A link without the time would look like a success. */
  const problem = $derived(startsLater ? explainStart(start_ms) : null);
  const link = $derived(location.origin + pathAt(startsLater ? (start_ms ?? 0) / 1000 : undefined));
  /** Phones hand the link directly to another app. */
  const canSend = 'share' in navigator && matchMedia('(pointer: coarse)').matches;

  function explainStart(time_ms: number | null): string | null {
    if (time_ms === null) return m.sharing_start_wrong();
    return duration_ms && time_ms >= duration_ms ? m.sharing_start_late({ length: formatDuration(duration_ms) }) : null;
  }

  async function send(): Promise<void> {
    // Closing the system's sheet without a choice is no error.
    await navigator.share({ title, url: link }).catch(() => undefined);
  }
</script>

<div class="foot">
  {#if showsLink}
    <input class="input address" readonly aria-label={m.upload_link()} value={link} onfocus={(event) => event.currentTarget.select()} />
  {/if}
  <p class={problem ? 'problem' : 'muted'} id={`${id}-note`} role="status">{#if problem}<Icon icon={CircleAlert} small />{/if}{problem ?? note}</p>
  {#if session.open}<p><a href={OTHER_DEVICES_GUIDE} onclick={onDone}>{m.sharing_let_others_in()}</a></p>{/if}
  {#if position_s !== undefined}
    <label class="check-row"><input class="check" type="checkbox" bind:checked={startsLater} />{m.sharing_start()}</label>
    <input
      class="input number"
      aria-label={m.sharing_start_time()}
      aria-describedby={`${id}-note`}
      aria-invalid={problem !== null}
      bind:value={start}
      onfocus={(event) => event.currentTarget.select()}
      oninput={() => (startsLater = true)}
    />
  {/if}
  <div class="buttons">
    <!-- Every choice is saved at once, but people look for a button that ends what they did. -->
    <button class="button" type="button" onclick={onDone}>{m.shell_done()}</button>
    {#if canSend}<button class="button" type="button" disabled={problem !== null} onclick={() => void send()}><Icon icon={Send} />{m.sharing_send()}</button>{/if}
    <CopyButton value={link} action={m.sharing_copy_link()} icon={Link} focused primary disabled={problem !== null} />
  </div>
</div>

<style>
  .foot {
    display: flex;
    flex: 1;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
    min-width: 0;
  }

  p {
    flex: 1 0 100%;
  }

  .problem {
    display: flex;
    align-items: center;
    gap: 0.375rem;
    color: var(--danger);
  }

  .input {
    width: 5rem;
    min-height: var(--control);
    padding-block: 0.25rem;
    text-align: center;
  }

  .buttons {
    display: flex;
    flex: 1;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: var(--space-2);
  }

  @media (max-width: 39.99rem) {
    .buttons {
      flex: 1 0 100%;
    }

    .buttons :global(.button) {
      flex: 1;
    }
  }

  .input.address {
    flex: 1 0 100%;
    width: 100%;
    text-align: start;
  }
</style>
