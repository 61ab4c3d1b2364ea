<script lang="ts">
  import { addInvitation, type Invitation } from '../../../api/accounts/invitations';
  import { LEADER_USES_MAX } from '../../../api/accounts/people';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { copyText } from '../../../utilities/clipboard';
  import { m } from '../../../paraglide/messages';
  import InvitationLink from '../bulk/InvitationLink.svelte';

  interface Props {
    group: string;
    onAdd(): void;
  }
  const { group, onAdd }: Props = $props();

  const attempt = new Attempt();
  let count = $state(30);
  let invitation: Invitation | null = $state.raw(null);
  let isCopied = $state(false);

  async function invite(): Promise<void> {
    const added = addInvitation('viewer', [group], count);
    const copying = copyText(added.then(({ url }) => url));
    invitation = await added;
    onAdd();
    isCopied = await copying;
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(invite);
  }
</script>

{#if invitation}
  <InvitationLink {invitation} {isCopied} />
{:else}
  <form class="form" onsubmit={submit}>
    <p>{m.people_invite_new_hint()}</p>
    <label class="field">
      {m.people_class_size()}
      <input class="input" type="number" required min="1" max={LEADER_USES_MAX} bind:value={count} />
      <span class="hint">{m.people_class_size_hint()}</span>
    </label>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <div class="form-buttons">
      <button class="button primary" type="submit" disabled={attempt.busy}>{m.people_create_invitation()}</button>
    </div>
  </form>
{/if}
