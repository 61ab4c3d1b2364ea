<!-- The reason why a limit or a fault has ended a broadcast. The video's notice has it only in English. -->
<script lang="ts">
  import { getBroadcastStatus } from '../../api/library/broadcasts';
  import { readsServerTexts } from '../../api/problem';
  import { endText } from './reasons';

  interface Props {
    id: string;
    message: string;
  }
  const { id, message }: Props = $props();

  /** The prop belongs to a video that changes, which must not repeat the request. */
  const asked = $derived(id);
  const status = $derived(readsServerTexts() ? null : getBroadcastStatus(asked).catch(() => null));
</script>

{#await status then known}{known?.end ? endText(known.end) : message}{/await}
