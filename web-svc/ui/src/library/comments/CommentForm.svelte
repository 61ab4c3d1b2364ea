<!-- The field for a new comment, a reply or a changed text. -->
<script lang="ts">
  import { onMount, type Snippet } from 'svelte';
  import { COMMENT_CHARS_MAX } from '../../api/library/comments';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { usesKeyboard } from '../../utilities/keyboard/focus';
  import { connection } from '../../api/offline/connection.svelte';
  import { session } from '../../api/session.svelte';
  import { isOwnerSignedIn } from '../../api/offline/kept-work';
  import { m } from '../../paraglide/messages';

  interface Props {
    label: string;
    action: string;
    text?: string;
    /** True shows the notice that visitors will read the text. `onSend` learns if it was shown. */
    isPublic?: boolean;
    /** The name that visitors will read, if they get one. */
    publicName: string | null | undefined;
    onSend(text: string, isPublic: boolean): Promise<void>;
    /** A form that can be cancelled takes the focus. */
    onCancel?(): void;
    /** Further choices. */
    children?: Snippet;
  }
  let { label, action, text = $bindable(''), isPublic = false, publicName, onSend, onCancel, children }: Props = $props();

  const attempt = new Attempt();
  let field: HTMLTextAreaElement | undefined = $state();

  /** The text that somebody wanted to send without a connection. A failed request is not repeated, because it may have arrived. */
  let waiting: string | null = $state(null);

  /** The discussion can become public while a text waits for the connection. */
  let wasNoticeShown = false;

  onMount(() => connection.whenBack(() => void sendWaiting()));

  async function sendWaiting(): Promise<void> {
    if (waiting === null) return;
    // Somebody else may have signed in through another tab.
    await session.load();
    if (waiting === text && isOwnerSignedIn()) void deliver();
    waiting = null;
  }

  onMount(() => {
    if (onCancel) field?.focus();
  });

  /** Returns true if the text was sent. */
  export async function send(event?: Event): Promise<boolean> {
    event?.preventDefault();
    if (attempt.busy || !text.trim()) return false;
    // The button stays disabled until the field has text again.
    if (usesKeyboard()) field?.focus();
    wasNoticeShown = isPublic;
    waiting = connection.isLost ? text : null;
    return waiting === null && deliver();
  }

  async function deliver(): Promise<boolean> {
    const sent = text;
    const isSent = await attempt.run(() => onSend(sent, isPublic && wasNoticeShown));
    if (isSent && text === sent) text = '';
    return isSent;
  }

  function sendWithKeys(event: KeyboardEvent): void {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) void send(event);
  }
</script>

<form onsubmit={send}>
  <textarea
    class="input"
    rows="2"
    aria-label={label}
    placeholder={label}
    maxlength={COMMENT_CHARS_MAX}
    bind:value={text}
    bind:this={field}
    onkeydown={sendWithKeys}></textarea>
  {#if isPublic}<p class="muted">{publicName ? m.comments_public_as({ name: publicName }) : m.comments_public_unnamed()}</p>{/if}
  <div class="row">
    {@render children?.()}
    <div class="form-buttons">
      {#if onCancel}<button class="button quiet" type="button" onclick={onCancel}>{m.shell_cancel()}</button>{/if}
      <button class="button primary" type="submit" disabled={attempt.busy || !text.trim()}>{action}</button>
    </div>
  </div>
  {#if waiting === text}<p class="muted" role="status">{m.comments_waits()}</p>{/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
  }

  textarea.input {
    min-height: 4rem;
    max-height: 16rem;
    field-sizing: content;
  }

  .row {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 var(--space-4);
  }

  .form-buttons {
    margin-left: auto;
  }
</style>
