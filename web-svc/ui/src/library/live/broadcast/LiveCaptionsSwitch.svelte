<script lang="ts">
  import { m } from '../../../paraglide/messages';
  import ExplainedSwitch from '../../../components/fields/ExplainedSwitch.svelte';

  let { checked = $bindable() }: { checked: boolean } = $props();
</script>

<ExplainedSwitch label={m.live_captions_switch()} hint={m.live_captions_switch_hint()} bind:checked />
