<!-- Signs out, and leaves none of the person's work in the browser, because people share computers. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { discardWork } from '../../api/offline/kept-work';
  import { deliverReports, hasUnsentTexts } from '../../api/offline/reports';
  import { explain, statusOf } from '../../api/problem';
  import { session } from '../../api/session.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import { forgetSearches } from '../../library/search/recent-searches';
  import { m } from '../../paraglide/messages';
  import { toaster } from '../../utilities/toast.svelte';
  import { forgetUpload, listUploads } from '../../video/file-sender/unfinished-uploads';

  interface Props {
    person: string;
    /** Called if the page stays open. */
    onStay(): void;
  }
  const { person, onStay }: Props = $props();

  let asks = $state(false);

  onMount(() => {
    asks = hasUnsentTexts() || listUploads(person).length > 0;
    if (!asks) void signOut(person);
  });

  async function signOut(id: string): Promise<void> {
    try {
      await deliverReports();
      await session.signOut();
      forget(id);
    } catch (error) {
      // The server could not end the session, but this browser has lost its cookie.
      if (statusOf(error) === 503) forget(id);
      void session.load();
      toaster.show(explain(error).what);
      onStay();
    }
  }

  function forget(id: string): void {
    discardWork(id);
    for (const upload of listUploads(id)) forgetUpload(upload.id);
    forgetSearches();
  }
</script>

<Dialog title={m.account_unsent_title()} bind:open={() => asks, onStay}>
  <p>{m.account_unsent_hint()}</p>
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={onStay}>{m.account_unsent_stay()}</button>
    <button class="button danger" type="button" onclick={() => void signOut(person)}>{m.account_unsent_discard()}</button>
  {/snippet}
</Dialog>
