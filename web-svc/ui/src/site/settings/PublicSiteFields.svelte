<!-- The settings with which a site introduces itself to strangers. -->
<script lang="ts">
  import { X } from 'lucide';
  import { onMount } from 'svelte';
  import { session } from '../../api/session.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { getFrontPage, SITE_DESCRIPTION_CHARS_MAX, type FrontPage } from '../../api/site/site';
  import { DESCRIPTION_CHARS_MAX } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import ExplainedSwitch from '../../components/fields/ExplainedSwitch.svelte';
  import Icon from '../../components/Icon.svelte';
  import { unfeature, type FeaturedList } from '../../library/channels/featuring';
  import { m } from '../../paraglide/messages';
  import type { SettingsDraft } from './settings-draft.svelte';

  const { draft }: { draft: SettingsDraft } = $props();

  const LISTS: FeaturedList[] = ['featured_videos', 'featured_collections'];

  const id = $props.id();
  const attempt = new Attempt();
  let front: FrontPage | null = $state.raw(null);

  const { values } = $derived(draft);
  const featured = $derived.by(() => LISTS.flatMap((list) => front?.[list].map((item) => ({ list, item })) ?? []));
  const forAccounts = $derived([
    { name: 'allow_public_comments', label: m.moderation_allow_public_comments(), hint: m.moderation_allow_public_comments_hint() },
    { name: 'allow_account_requests', label: m.moderation_allow_account_requests(), hint: m.moderation_allow_account_requests_hint() },
    { name: 'allow_likes', label: m.moderation_allow_likes(), hint: m.moderation_allow_likes_hint() },
    { name: 'allow_reports', label: m.moderation_allow_reports(), hint: m.moderation_allow_reports_hint() },
  ] as const);
  const switches = $derived([
    { name: 'allow_channels', label: m.channels_allow(), hint: m.channels_allow_hint() },
    { name: 'allow_indexing', label: m.channels_indexing(), hint: m.channels_indexing_hint() },
    { name: 'show_views', label: m.channels_show_views(), hint: m.channels_show_views_hint() },
    ...(session.hasAccount ? forAccounts : []),
  ] as const);

  onMount(() => attempt.load(load));

  async function load(): Promise<void> {
    front = await getFrontPage();
    draft.savedAbout = front.about;
  }
</script>

<section class="form" aria-labelledby="{id}-title">
  <div>
    <h2 id="{id}-title">{m.channels_public_site()}</h2>
    <p class="muted"><a href="/help/use/public-site">{m.channels_guide()}</a></p>
  </div>
  <div class="field">
    <label for="{id}-description">{m.channels_description()}</label>
    <textarea
      id="{id}-description"
      class="input"
      rows="2"
      maxlength={SITE_DESCRIPTION_CHARS_MAX}
      aria-describedby="{id}-description-hint"
      bind:value={() => values.description ?? '', (text) => draft.change({ description: text })}></textarea>
    <p id="{id}-description-hint" class="hint">{m.channels_description_hint()}</p>
  </div>
  <label class="field">
    {m.channels_about_page()}
    <textarea
      class="input"
      rows="5"
      maxlength={DESCRIPTION_CHARS_MAX}
      disabled={!front}
      bind:value={() => values.about ?? '', (text) => draft.change({ about: text })}></textarea>
  </label>
  <fieldset class="field">
    <legend>{m.channels_featured()}</legend>
    <div class="chips">
      {#each featured as { list, item } (item.id)}
        <button
          class="chip"
          type="button"
          aria-label={m.channels_unfeature({ title: item.title })}
          onclick={() => void attempt.run(() => unfeature(list, item.id).then(load))}
        >
          <span>{item.title}</span><Icon icon={X} small />
        </button>
      {/each}
    </div>
    <p class="hint">{m.channels_featured_hint()}</p>
  </fieldset>
  {#each switches as { name, label, hint } (name)}
    <ExplainedSwitch {label} {hint} bind:checked={() => values[name] ?? false, (isOn) => draft.change({ [name]: isOn })} />
  {/each}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</section>

<style>
  section {
    margin-top: var(--space-6);
  }

  .chip {
    max-width: 100%;
  }

  .chip > span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
