<!-- The open questions in all discussions that the person manages. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import { openQuestions } from './open-questions';
  import QuestionList from './QuestionList.svelte';

  const questions = openQuestions();
  const isAllowed = $derived(session.mayUpload);

  $effect(() => (isAllowed ? untrack(() => questions.open()) : undefined));
</script>

<svelte:head><title>{pageTitle(m.comments_questions())}</title></svelte:head>

<Gate allowed={isAllowed}>
  <div class="section-head"><h1>{m.comments_questions()}</h1></div>
  <QuestionList {questions} />
</Gate>
