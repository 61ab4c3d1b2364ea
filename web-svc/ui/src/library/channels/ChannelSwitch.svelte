<!-- Decides if a video is in its owner's channel. It saves at once. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { changeVideo } from '../../api/client';
  import type { Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import ExplainedSwitch from '../../components/fields/ExplainedSwitch.svelte';
  import { m } from '../../paraglide/messages';
  import { intoChannel, ownChannel } from './own-channel.svelte';

  interface Props {
    video: Video;
    onChange: (video: Video) => void;
  }
  const { video, onChange }: Props = $props();

  const saving = new Attempt();
  const name = $derived(video.is_own && ownChannel.isOpen ? ownChannel.current?.name : undefined);
  let isIn = $derived(Boolean(video.channel));

  onMount(() => ownChannel.loadQuietly());

  async function choose(wanted: boolean): Promise<void> {
    isIn = wanted;
    const patch = wanted ? intoChannel(video) : { in_channel: false };
    if (!(await saving.run(async () => onChange(await changeVideo(video.id, patch))))) isIn = !wanted;
  }
</script>

{#if name}
  <ExplainedSwitch
    label={m.channels_show_in({ name })}
    hint={m.channels_show_in_hint()}
    bind:checked={() => isIn, (wanted) => void choose(wanted)}
  />
  {#if saving.error}<Notice error={saving.error} />{/if}
{/if}
