<script lang="ts">
  import { Download } from 'lucide';
  import { exportPath, type User } from '../../api/accounts/accounts';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';

  const { user }: { user: User } = $props();
  const titleId = $props.id();
</script>

<section class="panel" aria-labelledby={titleId}>
  <div>
    <h2 id={titleId}>{m.account_data()}</h2>
    <p class="muted">{m.account_data_hint()}</p>
  </div>
  <div><a class="button" href={exportPath(user.id)} download><Icon icon={Download} />{m.account_data_download()}</a></div>
</section>
