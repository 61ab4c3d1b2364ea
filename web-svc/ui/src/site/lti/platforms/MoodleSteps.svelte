<!-- Moodle closes our last page of a registration at once, so the remaining steps stand here. -->
<script lang="ts">
  import { m } from '../../../paraglide/messages';

  const { open }: { open: boolean } = $props();
</script>

<details {open}>
  <summary>{m.lti_moodle_steps()}</summary>
  <ol>
    <li>{m.lti_moodle_add()}</li>
    <li>{m.lti_moodle_activate()}</li>
    <li>{m.lti_moodle_chooser()}</li>
    <li>{m.lti_moodle_key()}</li>
  </ol>
</details>

<style>
  ol {
    display: grid;
    gap: var(--space-2);
    margin-top: var(--space-3);
    padding-inline-start: var(--space-5);
    list-style: decimal;
  }
</style>
