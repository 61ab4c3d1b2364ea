<script lang="ts">
  import { RotateCw } from 'lucide';
  import { untrack } from 'svelte';
  import Icon from '../../components/Icon.svelte';
  import { connection } from '../../api/offline/connection.svelte';
  import { m } from '../../paraglide/messages';
  import type { Failure } from './network/failure';

  interface Props {
    failure: Failure;
    onRetry(): void;
  }
  const { failure, onRetry }: Props = $props();
  const isNetwork = $derived(failure.kind === 'network');

  let wasLost = false;
  $effect(() => {
    if (isNetwork) void connection.check();
  });
  $effect(() => {
    if (wasLost && !connection.isLost) untrack(onRetry);
    wasLost = connection.isLost;
  });
</script>

<!-- Without this attribute, Media Chrome would hide it together with the controls. -->
<div role="alert" {...{ noautohide: '' }}>
  <p><strong>{isNetwork ? m.player_no_network() : m.player_cannot_play()}</strong></p>
  <p>{isNetwork ? m.player_no_network_todo() : m.player_cannot_play_todo()}</p>
  <button class="button primary" type="button" onclick={onRetry}><Icon icon={RotateCw} />{m.shell_try_again()}</button>
  <p class="muted">{m.player_detail({ detail: failure.detail })}</p>
</div>

<style>
  div {
    position: absolute;
    inset: 0;
    display: grid;
    place-content: center;
    justify-items: center;
    gap: var(--space-2);
    padding: var(--space-6);
    background: rgb(8 14 15 / 92%);
    line-height: 1.45;
    text-align: center;
  }
</style>
