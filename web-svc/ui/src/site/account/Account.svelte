<script lang="ts">
  import { session } from '../../api/session.svelte';
  import ChannelPanel from '../../library/channels/ChannelPanel.svelte';
  import JoinedPlatforms from '../lti/join/JoinedPlatforms.svelte';
  import OwnMail from '../mail/OwnMail.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import NameForm from './NameForm.svelte';
  import PasswordForm from './PasswordForm.svelte';
  import SecondFactor from '../second-factor/SecondFactor.svelte';
  import Sessions from './Sessions.svelte';
  import Tokens from './Tokens.svelte';
  import YourData from './YourData.svelte';

  /** A new password or second factor ends other sessions or API tokens, so their lists have to be loaded again. */
  let changes = $state(0);
</script>

<svelte:head><title>{pageTitle(m.shell_your_account())}</title></svelte:head>

<Gate allowed={session.hasAccount} needsAccounts>
  {#if session.user}
    <div class="section-head"><h1>{m.shell_your_account()}</h1></div>
    <div class="parts">
      <div>
        <NameForm user={session.user} />
        <ChannelPanel user={session.user} />
        {#if session.sendsMail}<OwnMail user={session.user} />{/if}
        {#if session.user.has_password}
          <PasswordForm user={session.user} onChange={() => (changes += 1)} />
          <SecondFactor user={session.user} onChange={() => (changes += 1)} />
        {/if}
      </div>
      <div>
        {#key changes}<Sessions />{/key}
        {#key changes}<Tokens user={session.user} />{/key}
        <JoinedPlatforms user={session.user} />
        <YourData user={session.user} />
      </div>
    </div>
  {/if}
</Gate>

<style>
  .parts,
  .parts > div {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: var(--space-4);
  }

  .parts {
    max-width: 40rem;
  }

  .parts > div > :global(.panel) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
    padding: var(--space-6);
  }

  .parts :global(.panel > ul > li) {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    padding: var(--space-3) 0;
    border-top: 1px solid var(--line);
  }

  .parts :global(.panel > ul > li > div) {
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .parts :global(.about) {
    font-size: var(--text-s);
  }

  @media (max-width: 39.99rem) {
    .parts > div > :global(.panel) {
      padding: var(--space-4);
    }
  }

  @container sheet (min-width: 64rem) {
    .parts {
      grid-template-columns: repeat(2, minmax(0, 1fr));
      max-width: 72rem;
    }
  }
</style>
