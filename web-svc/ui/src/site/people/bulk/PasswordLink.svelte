<script lang="ts">
  import { onMount } from 'svelte';
  import type { User } from '../../../api/accounts/accounts';
  import { addPasswordLink, type PasswordLink } from '../../../api/accounts/people';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import QrCode from '../../../components/QrCode.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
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

  onMount(() => {
    void attempt.run(async () => {
      link = await addPasswordLink(person.id);
    });
  });
</script>

{#if attempt.error}
  <Notice error={attempt.error} />
{:else if link}
  <p>{m.people_password_link_made({ name: person.display_name, date: formatDate(link.expires_at) })}</p>
  <QrCode text={link.url} />
  <CopyField label={m.people_password_link()} value={link.url} />
  {#if session.sendsMail}<SendPasswordLink id={person.id} />{/if}
{/if}
