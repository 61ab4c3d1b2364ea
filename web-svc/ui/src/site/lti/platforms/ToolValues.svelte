<!-- The values that an administrator enters at a platform. -->
<script lang="ts">
  import type { LtiTool } from '../../../api/site/lti';
  import CopyButton from '../../../components/fields/CopyButton.svelte';
  import CopyField from '../../../components/fields/CopyField.svelte';
  import { m } from '../../../paraglide/messages';

  const { tool }: { tool: LtiTool } = $props();
</script>

<div class="form">
  <CopyField label={m.lti_launch_url()} value={tool.launch_url} />
  <CopyField label={m.lti_login_url()} value={tool.login_url} />
  <CopyField label={m.lti_own_jwks_url()} value={tool.jwks_url} />
  <!-- A field of one line would drop the line breaks of the key. -->
  <label class="field">
    {m.lti_public_key()}
    <textarea class="input" rows="3" readonly value={tool.public_key}></textarea>
  </label>
  <div><CopyButton value={tool.public_key} action={m.lti_copy_key()} /></div>
</div>

<style>
  .form {
    margin-top: var(--space-3);
  }
</style>
