import type { Comment } from '../../api/library/comments';
import { m } from '../../paraglide/messages';

export function authorOf({ author, author_removed }: Comment): string {
  return author_removed ? m.comments_removed_author() : author || m.comments_unnamed_author();
}
