import { listQuestions, type OpenQuestion } from '../../api/library/comments';
import { PagedList } from '../../video/lists/paged-list.svelte';

/** The open questions of a collection, or else of all discussions that the person manages. */
export function openQuestions(collection?: string): PagedList<OpenQuestion> {
  return new PagedList(
    (cursor) => listQuestions(cursor, collection),
    ({ comment }) => comment.id,
  );
}
