<!-- The next steps on the home page, until all are done or the administrator hides them. -->
<script lang="ts" module>
  import { session } from '../../api/session.svelte';
  import { readChoice, saveChoice } from '../../utilities/storage';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { currentSteps, loadSteps } from './next-steps.svelte';
  import NextSteps from './NextSteps.svelte';

  const hiddenKey = (): string => `steps-hidden ${session.user?.id ?? ''}`;

  /** The home page waits for this, so that nothing moves. */
  export async function prepare(): Promise<void> {
    if (!readChoice(hiddenKey())) await loadSteps();
  }
</script>

<script lang="ts">
  let isHidden = $state(readChoice(hiddenKey()) !== null);

  function hide(): void {
    isHidden = true;
    saveChoice(hiddenKey(), 'yes');
    toaster.show(m.site_steps_hidden());
  }
</script>

{#if !isHidden && currentSteps().some(({ state }) => state !== 'done')}<NextSteps onHide={hide} />{/if}
