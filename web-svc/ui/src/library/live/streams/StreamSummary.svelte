<!-- In the recorder: the stream that decides the title and the audience of a broadcast. -->
<script lang="ts">
  import { audienceName } from '../../../api/library/audiences';
  import { explain } from '../../../api/problem';
  import { getStream, type Stream } from '../../../api/library/streams';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { streamPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';

  interface Props {
    id: string;
    onLoaded(stream: Stream): void;
  }
  const { id, onLoaded }: Props = $props();

  async function load(wanted: string): Promise<Stream> {
    const stream = await getStream(wanted);
    onLoaded(stream);
    return stream;
  }
</script>

{#await load(id) then stream}
  <div>
    <h2><a href={streamPath(id)}>{stream.title}</a></h2>
    <p class="muted">{m.sharing_who()}: {audienceName(stream.visibility)}{stream.collection ? ` ${m.live_in_collection()}` : ''}</p>
  </div>
  <CopyField label={m.live_page_link()} value={stream.url} />
{:catch error}
  <Notice error={explain(error)} />
{/await}
