<script lang="ts">
  import { api, bodyOf } from '../../../api/operations';
  import { explain } from '../../../api/problem';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { formatMoment } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import type { ChosenVideo } from './timeline-rows';

  const { onChoose }: { onChoose: (video: ChosenVideo) => void } = $props();

  const SHOWN_MAX = 8;
  const TYPING_PAUSE_MS = 250;

  const id = $props.id();
  let open = $state(false);
  let typed = $state('');
  let searched = $state('');

  $effect(() => {
    const words = typed.trim();
    const timer = setTimeout(() => (searched = words), TYPING_PAUSE_MS);
    return () => {
      clearTimeout(timer);
    };
  });
</script>

<details bind:open>
  <summary>{m.machines_timeline_find()}</summary>
  {#if open}
    <div class="field">
      <label for={id}>{m.machines_timeline_search()}</label>
      <input {id} class="input" type="search" bind:value={typed} />
    </div>
    {#await bodyOf(api.GET( '/api/v1/videos', { params: { query: { all: true, limit: SHOWN_MAX, ...(searched && { q: searched }) } } } )) then page}
      <ul>
        {#each page.items as video (video.id)}
          <li>
            <button type="button" onclick={() => onChoose(video)}>
              <strong>{video.title}</strong>
              <span class="muted">{formatMoment(video.created_at)}</span>
            </button>
          </li>
        {:else}
          <li class="muted">{m.machines_timeline_no_match()}</li>
        {/each}
      </ul>
      {#if page.next_cursor}<p class="hint">{m.machines_timeline_more()}</p>{/if}
    {:catch error}
      <Notice error={explain(error)} />
    {/await}
  {/if}
</details>

<style>
  summary {
    padding: var(--space-3) 0;
    font-weight: 600;
    cursor: pointer;
  }

  ul {
    margin-top: var(--space-2);
  }

  button {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    gap: 0 var(--space-3);
    width: 100%;
    padding: var(--space-3);
    border: 0;
    border-radius: var(--radius-s);
    background: none;
    cursor: pointer;
    text-align: start;
    overflow-wrap: anywhere;
  }

  button:hover {
    background: var(--fill);
  }
</style>
