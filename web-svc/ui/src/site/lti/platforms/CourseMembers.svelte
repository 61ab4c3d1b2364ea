<!-- Names the platform that decides who belongs to a collection. -->
<script lang="ts">
  import { GraduationCap } from 'lucide';
  import { checkMembers, type Course } from '../../../api/site/lti';
  import { explain, RequestFailed, type Explanation } from '../../../api/problem';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { toaster } from '../../../utilities/toast.svelte';
  import { m } from '../../../paraglide/messages';

  const { id, course }: { id: string; course: Course } = $props();

  const attempt = new Attempt();

  async function check(): Promise<void> {
    toaster.show(m.lti_members_checked(await checkMembers(id)));
  }

  function explainCheck(error: unknown): Explanation {
    if (!(error instanceof RequestFailed) || error.problem.status !== 409) return explain(error);
    return { what: m.lti_members_unusable(), why: error.problem.detail ?? null, todo: m.lti_members_unusable_hint(), reference: null };
  }
</script>

<p class="muted">
  <Icon icon={GraduationCap} small />
  <span>
    {m.lti_course_of({ platform: course.platform })}
    {#if course.has_member_list}
      <button class="link-button" type="button" onclick={() => attempt.busy || void attempt.run(check, explainCheck)}>
        {attempt.busy ? m.lti_members_checking() : m.lti_members_check()}
      </button>
    {/if}
  </span>
</p>
{#if attempt.error}<Notice error={attempt.error} />{/if}

<style>
  p {
    display: flex;
    gap: 0.375rem;
  }

  p :global(.icon) {
    margin-top: 0.125rem;
  }
</style>
