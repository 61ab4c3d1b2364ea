<!-- The ways in which a viewer passes something on. The foot of the dialog has the link. -->
<script lang="ts">
  import { Tabs } from 'bits-ui';
  import type { Snippet } from 'svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    tab: string;
    embed: Snippet;
  }
  let { tab = $bindable(), embed }: Props = $props();
</script>

<Tabs.Root bind:value={tab}>
  <Tabs.List class="segments" aria-label={m.sharing_ways()}>
    <Tabs.Trigger value="people">{m.upload_link()}</Tabs.Trigger>
    <Tabs.Trigger value="embed">{m.sharing_embed()}</Tabs.Trigger>
  </Tabs.List>
  <Tabs.Content value="people" tabindex={-1} />
  <Tabs.Content value="embed"><div>{@render embed()}</div></Tabs.Content>
</Tabs.Root>

<style>
  div {
    display: grid;
    gap: var(--space-4);
    padding-top: var(--space-4);
  }
</style>
