//! Comments, and the records that tell people and programs about changes. The latter are committed together with their cause.

mod comment_record;
mod notice_record;
mod outbox_record;

pub use comment_record::{CommentRecord, DiscussionId};
pub use notice_record::{NOTICES_KEPT_FOR, NoticeEntry, NoticeKind, NoticeRecord, Recipient};
pub use outbox_record::OutboxRecord;
