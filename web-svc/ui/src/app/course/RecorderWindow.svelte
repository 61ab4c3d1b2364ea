<!-- Replaces the recorder in a frame. Platforms do not let their frames record the screen, and often not the camera. -->
<script lang="ts">
  import { AppWindow } from 'lucide';
  import { onMount } from 'svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { goLiveInPath, recordPath } from '../../utilities/routing/route';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { openWithToken } from '../../site/lti/handover';
  import { course } from './open-course.svelte';

  const { collection, live = false }: { collection?: string; live?: boolean } = $props();

  // The click that led here usually still permits a window.
  onMount(() => void (navigator.userActivation?.isActive && open()));

  function open(): boolean {
    const path = live && collection ? goLiveInPath(collection) : recordPath(collection);
    const isOpen = openWithToken(path, () => (course.returns += 1));
    if (isOpen) navigation.finish('/');
    return isOpen;
  }
</script>

<EmptyState title={m.lti_needs_window()} icon={AppWindow}>
  <p>{m.lti_recorder_window_hint()}</p>
  <button class="button primary" type="button" onclick={() => open() || toaster.show(m.lti_window_blocked())}>{m.lti_open_window()}</button>
</EmptyState>
