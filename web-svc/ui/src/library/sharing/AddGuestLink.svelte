<script lang="ts">
  import { Plus } from 'lucide';
  import type { Snippet } from 'svelte';
  import { NAME_CHARS_MAX } from '../../api/accounts/accounts';
  import { endsInDays, type ShareLink } from '../../api/library/share-urls';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { copyText } from '../../utilities/clipboard';
  import { m } from '../../paraglide/messages';
  import type { ShareLinks } from './share-links.svelte';

  interface Props {
    links: Pick<ShareLinks, 'add'>;
    /** False if the video's downloads are off. */
    allowsDownload: boolean;
    /** True if everybody can watch without a link. A password would protect nothing. */
    isOpen: boolean;
    onAdd?(link: ShareLink): void;
    /** A further field. */
    children?: Snippet;
  }
  const { links, allowsDownload, isOpen, onAdd, children }: Props = $props();

  const attempt = new Attempt();
  let name = $state('');
  let password = $state('');
  /** 0 stands for never. */
  let days = $state(14);
  let download = $state(false);
  let copied = $state(false);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    copied = false;
    await attempt.run(async () => {
      const expires_at = endsInDays(days, Date.now());
      const added = links.add({ name: name.trim() || undefined, password: password || undefined, expires_at, download: download && allowsDownload });
      const copying = copyText(added.then((link) => link.url));
      const link = await added;
      onAdd?.(link);
      name = '';
      password = '';
      copied = await copying;
    });
  }
</script>

<form aria-label={m.sharing_new_link()} onsubmit={submit}>
  <label class="field">
    {m.sharing_link_name()}
    <input class="input" placeholder={m.sharing_link_name_hint()} autocomplete="off" maxlength={NAME_CHARS_MAX} bind:value={name} />
  </label>
  <label class="field">
    {m.sharing_ends()}
    <select class="input" bind:value={days}>
      <option value={1}>{m.sharing_ends_tomorrow()}</option>
      <option value={14}>{m.sharing_ends_two_weeks()}</option>
      <option value={60}>{m.sharing_ends_two_months()}</option>
      <option value={0}>{m.sharing_ends_never()}</option>
    </select>
  </label>
  <!-- A typed password stays, so that the server refuses the link instead of making one without it. -->
  <label class="field">
    {m.sharing_link_password()}
    <input class="input" autocomplete="off" autocapitalize="none" spellcheck="false" disabled={isOpen && !password} bind:value={password} />
  </label>
  {@render children?.()}
  {#if allowsDownload}
    <label class="check-row"><input class="check" type="checkbox" bind:checked={download} />{m.sharing_link_download()}</label>
  {/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="end">
    <span class="muted" role="status">{copied ? m.sharing_link_copied() : ''}</span>
    <button class="button primary" type="submit" disabled={attempt.busy}><Icon icon={Plus} />{m.sharing_create_link()}</button>
  </div>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: 1fr 1fr;
    align-items: end;
    gap: var(--space-4);
    padding: var(--space-4);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
  }

  .check-row {
    align-self: end;
    min-height: 2.5rem;
  }

  form > :global(.notice),
  .end {
    grid-column: 1 / -1;
  }

  .end {
    display: flex;
    align-items: center;
    justify-content: flex-end;
    gap: var(--space-3);
  }

  @media (max-width: 39.99rem) {
    form {
      grid-template-columns: 1fr;
    }

    .end {
      display: grid;
      justify-content: stretch;
    }
  }
</style>
