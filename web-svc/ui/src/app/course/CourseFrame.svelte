<!-- The frame around the pages of a course. It replaces the shell. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Route } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { recordingStatus } from '../record/recording-status.svelte';
  import DropAnywhere from '../shell/DropAnywhere.svelte';
  import LegalLink from '../../components/branding/LegalLink.svelte';
  import { site } from '../../components/branding/site.svelte';
  import Ended from '../../site/lti/Ended.svelte';
  import { openJoinWindow } from '../../site/lti/join/join-window';
  import CourseBar from './CourseBar.svelte';
  import { frameHeight_px } from './frame-height';
  import { course } from './open-course.svelte';
  import Unconfirmed from './Unconfirmed.svelte';

  interface Props {
    page: Route['page'];
    main: HTMLElement | undefined;
    children: Snippet;
  }
  let { page, main = $bindable(), children }: Props = $props();

  const { info } = $derived(course);
  /** A confirmation loads the page again. */
  let confirmations = $state(0);
  let width_px = $state(0);

  const height = $derived(frameHeight_px(width_px, screen, page === 'watch'));

  $effect(() => {
    if (width_px > 0 && !info?.picker) parent.postMessage({ subject: 'lti.frameResize', height }, '*');
  });
</script>

<div class="course" bind:clientWidth={width_px}>
  <!-- A recording stays, so that its file can be saved. -->
  {#if !info || (course.hasEnded && !recordingStatus.label)}
    <main class="sheet"><Ended /></main>
  {:else}
    <CourseBar {info} {page} />
    <main class="sheet" id="main" tabindex="-1" bind:this={main}>
      {#if info.unconfirmed.length > 0 && (page === 'collection' || page === 'watch')}
        <Unconfirmed {info} onDone={() => (confirmations += 1)} />
      {/if}
      {#key confirmations}{@render children()}{/key}
    </main>
    <footer>
      {#if info.can_join}
        <button class="link-button" type="button" onclick={() => openJoinWindow(() => (course.hasEnded = true))}>
          {m.lti_join_offer({ site: site.current.name })}
        </button>
      {/if}
      {#if site.current.legal_url}<LegalLink />{/if}
    </footer>
    {#if session.mayUpload && (page === 'collection' || page === 'upload')}<DropAnywhere />{/if}
  {/if}
</div>

<style>
  :global(:root:has(.course)) {
    --tabbar: 0px;
  }

  .course {
    display: flex;
    flex-direction: column;
    min-height: 100dvh;
    background: var(--surface);
  }

  .sheet {
    flex: 1;
    border: 0;
    outline: none;
  }

  footer {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-2);
    padding: var(--space-3) var(--space-4);
    font-size: var(--text-s);
  }

  .link-button {
    font-weight: 400;
    text-align: start;
  }

  @media (min-width: 40rem) {
    footer {
      padding-inline: var(--space-6);
    }
  }
</style>
