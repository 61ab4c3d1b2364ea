<script lang="ts">
  import { SearchX } from 'lucide';
  import { QUESTION_CHARS_MAX } from '../../api/library/watching';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { m } from '../../paraglide/messages';

  const { level }: { level?: 1 | 2 } = $props();
</script>

<EmptyState title={m.search_too_long()} icon={SearchX} {level}><p>{m.search_too_long_hint({ max: QUESTION_CHARS_MAX })}</p></EmptyState>
