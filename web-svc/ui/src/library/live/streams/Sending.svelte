<!-- The ways to send on a stream: the server and the key for an encoder, or the browser. -->
<script lang="ts">
  import { KeyRound, Video } from 'lucide';
  import { untrack } from 'svelte';
  import { replaceStreamKey, type Stream } from '../../../api/library/streams';
  import Question from '../broadcast/Question.svelte';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { goLivePath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import { takeKey } from './new-key';

  interface Props {
    stream: Stream;
  }
  const { stream }: Props = $props();

  const replacing = new Attempt();
  let key = $state(untrack(() => takeKey(stream.id)));
  let isAsking = $state(false);

  function replaceKey(): void {
    void replacing.run(async () => void (key = (await replaceStreamKey(stream.id)).key ?? null));
  }
</script>

<section class="panel" aria-label={m.live_sending()}>
  <h2>{m.live_sending()}</h2>
  {#if stream.rtmp_url || stream.rtmps_url}
    <p class="muted">{m.live_obs_hint()}</p>
    {#if stream.rtmps_url}<CopyField label={m.live_server_encrypted()} value={stream.rtmps_url} />{/if}
    {#if stream.rtmp_url}<CopyField label={m.live_server()} value={stream.rtmp_url} />{/if}
    {#if key}<CopyField label={m.live_key()} value={key} />{/if}
    <div class={['notice', { warning: key }]} role="status">
      <Icon icon={KeyRound} />
      <div>{key ? m.live_key_once() : m.live_key_hidden()}</div>
    </div>
  {:else}
    <div class="notice"><div>{m.live_no_rtmp()}</div></div>
  {/if}
  {#if replacing.error}<Notice error={replacing.error} />{/if}
  <div class="buttons">
    {#if stream.rtmp_url || stream.rtmps_url}
      <button class="button" type="button" disabled={replacing.busy} onclick={() => (isAsking = true)}>
        <Icon icon={KeyRound} />{m.live_new_key()}
      </button>
    {/if}
    <a class="button" href={goLivePath(stream.id)}><Icon icon={Video} />{m.live_go_in_browser()}</a>
  </div>
</section>

<Question
  bind:open={isAsking}
  title={m.live_new_key_question()}
  hint={m.live_new_key_hint()}
  action={m.live_new_key()}
  onConfirm={replaceKey}
/>

<style>
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }
</style>
