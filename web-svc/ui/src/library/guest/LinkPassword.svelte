<script lang="ts">
  import { Play } from 'lucide';
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import { explainLinkPassword } from '../../api/library/share-urls';
  import Icon from '../../components/Icon.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import picture from './sea-blurred.webp';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';
  import type { GuestLink } from './guest-link.svelte';

  interface Props {
    guest: GuestLink<unknown>;
    title?: string;
  }
  const { guest, title = m.guest_locked() }: Props = $props();

  const attempt = new Attempt();
  let password = $state('');
  const problem = $derived(attempt.error && `${attempt.error.what}. ${attempt.error.todo}`);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(() => guest.unlock(password), explainLinkPassword);
  }
</script>

<!-- Nothing here depends on the video, because its title and its poster are secret before the password. -->
<div class="door">
  <img src={picture} alt="" />
  <form onsubmit={submit} {@attach focusFirstEmpty}>
    <div>
      <h1>{title}</h1>
      <p class="muted">{m.guest_locked_hint()}</p>
    </div>
    <PasswordField label={m.account_password()} {problem} bind:value={password} />
    <button class="button primary" type="submit" disabled={attempt.busy}><Icon icon={Play} />{m.guest_watch()}</button>
  </form>
</div>

<style>
  .door {
    display: grid;
    place-items: center;
    height: 100%;
    min-height: 20rem;
    padding-block: var(--space-4);
  }

  /* The logo and the link to the imprint are on the picture, too. */
  :global(body:has(.door) :is(.brand, a.legal)) {
    color: var(--media-text);
  }

  img {
    position: fixed;
    z-index: -1;
    inset: 0;
    width: 100%;
    height: 100%;
    filter: blur(56px) saturate(1.2);
    object-fit: cover;
    transform: scale(1.3);
  }

  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-5);
    width: min(25rem, 100%);
    padding: var(--space-8);
    border-radius: 20px;
    background: var(--surface-raised);
    box-shadow: var(--shadow-dialog);
  }

  h1 {
    margin-bottom: var(--space-1);
  }

  .button {
    height: 2.75rem;
  }

  @media (max-width: 39.99rem) {
    form {
      padding: var(--space-6);
    }
  }
</style>
