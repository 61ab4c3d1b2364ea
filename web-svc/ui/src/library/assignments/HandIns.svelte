<!-- The videos that have arrived for an assignment. -->
<script lang="ts">
  import { Eye, MessageSquareText } from 'lucide';
  import { listHandIns, type Collection, type HandInLink } from '../../api/library/collections';
  import { isWaitingHandIn, type Video } from '../../api/video';
  import { videoEntries, type CardList } from '../actions/video-actions';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import { entryActions, release } from '../collections/entry-actions';
  import type { OpenCollection } from '../collections/open-collection.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { whoCanWatch } from '../../video/audience/who-can-watch';
  import { LatestAnswer } from './latest-answer.svelte';

  interface Props {
    /** Null stands for waiting hand-ins whose assignment is gone, or is in another collection. */
    assignment: HandInLink | null;
    collection: Collection;
    page: OpenCollection;
  }
  const { assignment, collection, page }: Props = $props();

  const releasing = new Attempt();
  // A refresh replaces the assignment and then the collection. Only the second step should repeat the request.
  const linkId = $derived(assignment?.id);
  const answer = new LatestAnswer<Video[]>(() => listHandIns(collection.id, linkId));

  const videos = $derived((answer.value ?? []).filter(belongsHere));
  // A recovered hand-in is withheld for another reason, and somebody has to check it by itself.
  const waiting = $derived(videos.filter((video) => video.audience?.withheld === 'hand-in' && video.collection === collection.id));
  const first = $derived(waiting[0] ?? videos[0]);

  const cardList: CardList = $derived({
    collection,
    remove(id) {
      const before = answer.value;
      answer.value = videos.filter((video) => video.id !== id);
      return () => (answer.value = before);
    },
    replace: () => void page.load(),
  });

  function belongsHere(video: Video): boolean {
    const link = video.hand_in?.link;
    if (assignment) return link === assignment.id;
    return isWaitingHandIn(video) && page.assignments.every(({ id }) => id !== link);
  }
</script>

{#if answer.error}<Notice error={answer.error} />{/if}
{#if first}
  <div class="hand-ins">
    {#if !assignment}<h2>{m.desk_other_hand_ins()}</h2>{/if}
    <div class="chips">
      <a class="button" href={watchPath(first.id, undefined, undefined, collection.id)}>
        <Icon icon={MessageSquareText} />{m.desk_review()}
      </a>
      {#if waiting.length > 0}
        <button class="button" type="button" disabled={releasing.busy} onclick={() => void releasing.run(() => release(waiting, page))}>
          <Icon icon={Eye} />{m.desk_show_all({ count: waiting.length })}
        </button>
      {/if}
    </div>
    {#if waiting.length > 0}
      <p class="muted">{m.desk_show_all_hint({ who: whoCanWatch(collection) })}</p>
    {/if}
    {#if releasing.error}<Notice error={releasing.error} />{/if}
    <ul class="grid">
      {#each videos as video (video.id)}
        <VideoCard {video} {collection} entries={videoEntries(video, cardList, entryActions(video, page, cardList))} />
      {/each}
    </ul>
  </div>
{:else if assignment && answer.value}
  <p class="muted">{m.desk_no_hand_ins()}</p>
{/if}

<style>
  .hand-ins {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
  }

  p {
    overflow-wrap: anywhere;
  }
</style>
