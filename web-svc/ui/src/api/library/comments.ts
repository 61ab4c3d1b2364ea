/** Comments, discussions and open questions. */

import { api, bodyOf } from '../operations';
import { revalidating } from '../revalidation';
import type { components, paths } from '../schema';

type Schemas = components['schemas'];
export type Comment = Schemas['Comment'];
export type CommentPage = Schemas['CommentPage'];
export type Discussion = Schemas['Discussion'];
export type NewComment = Schemas['NewComment'];
export type OpenQuestion = Schemas['Page_OpenQuestion']['items'][number];
export type CommentQuery = NonNullable<paths['/api/v1/videos/{id}/comments']['get']['parameters']['query']>;
/** Names a discussion. Without any field, the server chooses. */
export type DiscussionChoice = Pick<NewComment, 'collection' | 'own'> & Pick<CommentQuery, 'collection' | 'own'>;

export const COMMENT_CHARS_MAX = 2_000;

export function choiceOf({ collection, own }: Discussion): DiscussionChoice {
  return own ? { own } : { collection: collection ?? undefined };
}

export function listComments(id: string, query: CommentQuery): Promise<CommentPage> {
  return bodyOf(api.GET('/api/v1/videos/{id}/comments', { params: { path: { id }, query }, fetch: revalidating }));
}

export function addComment(id: string, body: NewComment, generation?: number): Promise<Comment> {
  return bodyOf(api.POST('/api/v1/videos/{id}/comments', { params: { path: { id }, query: { generation } }, body }));
}

export function changeComment(id: string, comment_id: string, body: Schemas['CommentPatch']): Promise<Comment> {
  return bodyOf(api.PATCH('/api/v1/videos/{id}/comments/{comment_id}', { params: { path: { id, comment_id } }, body }));
}

export async function deleteComment(id: string, comment_id: string): Promise<void> {
  await api.DELETE('/api/v1/videos/{id}/comments/{comment_id}', { params: { path: { id, comment_id } } });
}

export async function closeDiscussion(id: string, choice: DiscussionChoice, closed: boolean): Promise<void> {
  await api.PATCH('/api/v1/videos/{id}/discussion', { params: { path: { id } }, body: { ...choice, closed } });
}

export function listQuestions(cursor?: string, collection?: string): Promise<Schemas['Page_OpenQuestion']> {
  return bodyOf(api.GET('/api/v1/questions', { params: { query: { cursor, collection } } }));
}
