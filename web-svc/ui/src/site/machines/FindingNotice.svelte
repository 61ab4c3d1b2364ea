<script lang="ts">
  import { CircleAlert, Info, TriangleAlert } from 'lucide';
  import type { Snippet } from 'svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { needsAttention, type Finding } from './health.svelte';
  import { describeFinding } from './verdict-texts';
  import VideoNames from './VideoNames.svelte';

  interface Props {
    finding: Finding;
    /** True for a link to the Machines page. */
    linked?: boolean;
    /** A text of the server, in English. */
    detail?: string;
    /** Buttons that help. */
    children?: Snippet;
  }
  const { finding, linked = false, detail = '', children }: Props = $props();

  const texts = $derived(describeFinding(finding));
  const danger = $derived(finding.severity === 'critical');
  const warning = $derived(!danger && needsAttention(finding));
</script>

<div class={['notice', { danger, warning }]}>
  <Icon icon={danger ? CircleAlert : warning ? TriangleAlert : Info} />
  <div>
    <strong>{texts.title}</strong>
    <p>{texts.advice}</p>
    {#if detail}<p lang="en">{detail}</p>{/if}
    {#if !linked}<VideoNames videos={finding.values.videos} />{/if}
  </div>
  {#if linked}<a class="button" href="/machines">{m.machines_open()}</a>{/if}
  {@render children?.()}
</div>

<style>
  .notice > div {
    overflow-wrap: anywhere;
  }
</style>
