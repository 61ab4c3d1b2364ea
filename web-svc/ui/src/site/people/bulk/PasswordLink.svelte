<script lang="ts">
  import { onMount } from 'svelte';
  import type { User } from '../../../api/accounts/accounts';
  import { addPasswordLink, type PasswordLink } from '../../../api/accounts/people';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import QrCode from '../../../components/QrCode.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { statusOf } from '../../../api/problem';
  import { formatDate } from '../../../utilities/format';
  import { session } from '../../../api/session.svelte';
  import SendPasswordLink from '../../mail/SendPasswordLink.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    person: Pick<User, 'id' | 'display_name'>;
  }
  const { person }: Props = $props();

  const attempt = new Attempt();
  let link: PasswordLink | null = $state.raw(null);
  /** True if the link would open more than the groups that the caller leads. */
  let isWithheld = $state(false);

  onMount(() => {
    void attempt.run(async () => {
      try {
        link = await addPasswordLink(person.id);
      } catch (error) {
        isWithheld = !session.isAdmin && statusOf(error) === 403;
        if (!isWithheld) throw error;
      }
    });
  });
</script>

{#if attempt.error}
  <Notice error={attempt.error} />
{:else if isWithheld}
  <p>{m.people_link_withheld({ name: person.display_name })}</p>
  {#if session.sendsMail}<SendPasswordLink id={person.id} />{/if}
{:else if link}
  <p>{m.people_password_link_made({ name: person.display_name, date: formatDate(link.expires_at) })}</p>
  <QrCode text={link.url} />
  <CopyField label={m.people_password_link()} value={link.url} />
  {#if session.sendsMail}<SendPasswordLink id={person.id} />{/if}
{/if}
