<script lang="ts">
  import { Layers, Share2 } from 'lucide';
  import type { Collection } from '../../../api/library/collections';
  import Icon from '../../../components/Icon.svelte';
  import { launch } from '../../../utilities/routing/launch';
  import { collectionPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import { whoCanWatch } from '../../../video/audience/who-can-watch';

  interface Props {
    collection: Collection;
    /** True if sharing is the next step. */
    hasUploads: boolean;
  }
  const { collection, hasUploads }: Props = $props();
</script>

<div class="notice destination">
  <Icon icon={Layers} />
  <div>
    <strong>{m.collect_into()} <a href={collectionPath(collection.id)}>{collection.title}</a></strong>
    <p>{m.collect_who({ who: whoCanWatch(collection) })}</p>
  </div>
  {#if hasUploads && !launch.token}
    <a class="button primary" href="{collectionPath(collection.id)}?share"><Icon icon={Share2} />{m.collect_share()}</a>
  {/if}
</div>

<style>
  .destination {
    margin-bottom: var(--space-4);
    overflow-wrap: anywhere;
  }

  .button {
    align-self: center;
  }

  @media (max-width: 39.99rem) {
    .button {
      flex: 1 0 100%;
    }
  }
</style>
