<script lang="ts">
  import { GraduationCap } from 'lucide';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { m } from '../../paraglide/messages';
</script>

<div role="alert">
  <EmptyState title={m.lti_ended()} icon={GraduationCap}><p>{m.lti_ended_hint()}</p></EmptyState>
</div>
