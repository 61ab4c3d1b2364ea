<script lang="ts">
  import { m } from '../../../paraglide/messages';
  import Question from './Question.svelte';

  interface Props {
    open: boolean;
    onEnd(): void;
  }
  let { open = $bindable(), onEnd }: Props = $props();
</script>

<Question
  bind:open
  title={m.live_end_question()}
  hint={m.live_end_hint()}
  action={m.live_end()}
  refusal={m.live_stay()}
  onConfirm={onEnd}
/>
