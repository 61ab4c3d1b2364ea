//! The notices under the bell, and in mails.
//!
//! The change that causes notices commits one record, which names audiences and not people (`causes`). Everything else happens
//! when somebody asks (`reading`): their rights decide what they see, and equal notices become one. So a video for 100,000 people
//! costs one record, and a lost right takes its notices with it.

pub(crate) mod mailer;
pub(crate) mod reading;
pub(crate) mod routes;
mod texts;
pub(crate) mod warnings;

use triton_metadata::{
    journal::{Change, JournalError},
    records::{NoticeRecord, VideoRecord},
};

use crate::{
    app::App,
    base::events::{self, causes},
};

/// Adds the notices and the events of a change of a video's media to it. This takes up to two operations.
pub(crate) async fn announce(
    app: &App,
    change: Change,
    before: Option<&VideoRecord>,
    after: Option<&VideoRecord>,
) -> Result<Change, JournalError> {
    let notices = after.map(|after| causes::of_video(before, after, None)).unwrap_or_default();
    events::add_to(app, NoticeRecord::add_to(change, notices)?, events::of_video(app, before, after)).await
}
