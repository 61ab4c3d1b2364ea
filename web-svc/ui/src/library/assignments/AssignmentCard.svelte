<!-- An assignment on the home page. -->
<script lang="ts">
  import type { Collection, ListedHandInLink } from '../../api/library/collections';
  import Cover from '../collections/Cover.svelte';
  import { describeDate, titleOf } from './assignment-texts';

  const { assignment, collection }: { assignment: ListedHandInLink; collection: Collection } = $props();
</script>

<li class="card">
  <a class="card-link" href={assignment.path}>
    <Cover {collection} />
    <h3 class="card-title" title={titleOf(assignment)}>{titleOf(assignment)}</h3>
  </a>
  <p class="date">{describeDate(assignment)}</p>
  <p class="card-meta"><span class="owner">{collection.title}</span></p>
</li>

<style>
  .date {
    font-size: var(--text-s);
  }
</style>
