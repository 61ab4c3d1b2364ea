<script lang="ts">
  import { onMount } from 'svelte';
  import { tokenOf } from '../../api/library/share-urls';
  import CopyButton from '../../components/fields/CopyButton.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';
  import type { ShareLinks } from './share-links.svelte';

  interface Props {
    /** True if the player needs no guest link. */
    isOpen: boolean;
    links: ShareLinks;
    hint: string;
    /** Explains the button that creates a guest link for the code. */
    closedHint: string;
    codeFor(token: string | undefined): string;
  }
  const { isOpen, links, hint, closedHint, codeFor }: Props = $props();

  const attempt = new Attempt();
  const link = $derived(links.items.find(({ id, name }) => name === m.sharing_embed_link() && !links.ended.includes(id)));
  const token = $derived(link && tokenOf(link));
  const code = $derived(codeFor(isOpen ? undefined : token));

  onMount(() => (isOpen ? undefined : attempt.load(() => links.load())));

  function createLink(): void {
    void attempt.run(async () => void (await links.add({ name: m.sharing_embed_link() })));
  }
</script>

<div class="embed">
  {#if isOpen || token}
    <p class="muted">{hint}</p>
    <textarea class="input" rows="7" readonly aria-label={m.sharing_embed_code()} value={code} onfocus={(event) => event.currentTarget.select()}></textarea>
    <CopyButton value={code} action={m.sharing_copy_code()} />
  {:else}
    <p class="muted">{closedHint}</p>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <button class="button" type="button" disabled={attempt.busy} onclick={createLink}>{m.sharing_embed_create()}</button>
  {/if}
</div>

<style>
  .embed {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    justify-items: start;
    gap: var(--space-4);
  }

  textarea {
    border-color: transparent;
    background: var(--fill);
    font: var(--text-s) / 1.6 var(--font-mono);
    resize: none;
    field-sizing: content;
  }
</style>
