//! The sentence and the page of each notice. The bell, mails and `tritonctl` all show these.

use jiff::Timestamp;
use triton_api::rest::{channel::ChannelName, notice::Notice};
use triton_records::{CollectionRecord, NoticeEntry, NoticeKind};

use crate::base::catalogue::Catalogue;

/// A notice without its video and its texts. `collection` is set only if the reader may know it.
pub(super) fn blank(entry: &NoticeEntry, collection: Option<&CollectionRecord>) -> Notice {
    Notice {
        kind: String::new(),
        at: entry.at,
        unread: true,
        count: 1,
        text: String::new(),
        path: String::new(),
        video_id: None,
        video_title: None,
        collection_id: collection.map(|collection| collection.id),
        collection_title: collection.map(|collection| collection.title.clone()),
        channel: None,
        comment_id: entry.comment,
        excerpt: None,
        by: None,
        deadline: entry.deadline,
        finding: None,
        assignment: None,
    }
}

pub(super) fn path(kind: NoticeKind, notice: &Notice) -> String {
    let within = notice.collection_id.map(|id| format!("c={id}"));
    match (notice.video_id, notice.collection_id) {
        _ if kind == NoticeKind::Takedown => "/trash".to_owned(),
        (Some(video), _) if notice.count == 1 || notice.comment_id.is_some() => {
            let query: Vec<String> =
                within.into_iter().chain(notice.comment_id.map(|id| format!("comment={id}"))).collect();
            format!("/v/{video}{}{}", if query.is_empty() { "" } else { "?" }, query.join("&"))
        }
        _ if notice.assignment.is_some() && notice.count == 1 => notice.path.clone(),
        (_, Some(collection)) => format!("/c/{collection}"),
        _ if kind == NoticeKind::Warning => "/machines".to_owned(),
        _ if matches!(kind, NoticeKind::Report | NoticeKind::AccountRequest) => "/moderation".to_owned(),
        _ if matches!(kind, NoticeKind::Failed | NoticeKind::Lost) => "/studio".to_owned(),
        _ => notice.channel.as_ref().map_or_else(|| "/videos".to_owned(), ChannelName::page_path),
    }
}

pub(super) fn sentence(kind: NoticeKind, notice: &Notice, catalogue: &Catalogue, now: Timestamp) -> String {
    let key = match kind {
        NoticeKind::NewVideo => "notice-new-video",
        NoticeKind::Broadcast => "notice-live",
        NoticeKind::Shared if notice.video_id.is_none() => "notice-shared-collection",
        NoticeKind::Shared => "notice-shared-video",
        NoticeKind::Question => "notice-question",
        NoticeKind::Reply => "notice-reply",
        NoticeKind::Feedback => "notice-feedback",
        NoticeKind::HandIn => "notice-hand-in",
        NoticeKind::Due => "notice-due",
        NoticeKind::Reminder => "notice-reminder",
        NoticeKind::Deletion => "notice-deletion",
        NoticeKind::Failed => "notice-failed",
        NoticeKind::Lost => "notice-lost",
        NoticeKind::Assignment => "notice-assignment",
        NoticeKind::AssignmentDue => "notice-assignment-due",
        NoticeKind::AssignmentReminder => "notice-assignment-reminder",
        NoticeKind::Report => "notice-report",
        NoticeKind::Takedown => "notice-takedown",
        NoticeKind::AccountRequest => "notice-account-request",
        NoticeKind::Warning | NoticeKind::Unknown => "notice-warning",
    };
    let by = notice.by.clone().unwrap_or_else(|| catalogue.text("notice-somebody", &[]));
    let finding = notice.finding.as_ref().map(|finding| finding.text.as_str());
    // The texts for a new video fit both kinds of sources.
    let source = notice.collection_title.as_ref().or(notice.channel.as_ref().map(|channel| &channel.name));
    let placeholders = [
        ("video", notice.video_title.as_deref().unwrap_or_default().into()),
        ("collection", source.map_or("", String::as_str).into()),
        ("by", by.into()),
        ("assignment", notice.assignment.as_deref().unwrap_or_default().into()),
        ("count", notice.count.into()),
        ("days", notice.deadline.map_or(0, |deadline| days_until(deadline, now)).into()),
        ("finding", finding.unwrap_or_default().into()),
    ];
    catalogue.text(key, &placeholders)
}

/// Returns 0 for less than a day. The reader's time zone is unknown here, so a date could be wrong by a day.
fn days_until(deadline: Timestamp, now: Timestamp) -> i64 {
    let hours = now.duration_until(deadline).as_hours();
    if hours < 24 { 0 } else { (hours + 12) / 24 }
}
