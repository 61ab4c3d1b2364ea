//! The sentence and the page of each notice. The bell, mails and `tritonctl` all show these.

use triton_api::rest::notice::Notice;
use triton_metadata::records::{CollectionRecord, NoticeEntry, NoticeKind};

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
        comment_id: entry.comment,
        excerpt: None,
        by: None,
        deadline: entry.deadline,
        finding: None,
    }
}

pub(super) fn path(kind: NoticeKind, notice: &Notice) -> String {
    let within = notice.collection_id.map(|id| format!("c={id}"));
    match (notice.video_id, notice.collection_id) {
        (Some(video), _) if notice.count == 1 || notice.comment_id.is_some() => {
            let query: Vec<String> =
                within.into_iter().chain(notice.comment_id.map(|id| format!("comment={id}"))).collect();
            format!("/v/{video}{}{}", if query.is_empty() { "" } else { "?" }, query.join("&"))
        }
        (_, Some(collection)) => format!("/c/{collection}"),
        _ if kind == NoticeKind::Warning => "/machines".to_owned(),
        _ if kind == NoticeKind::Failed => "/studio".to_owned(),
        _ => "/videos".to_owned(),
    }
}

pub(super) fn sentence(kind: NoticeKind, notice: &Notice, is_german: bool) -> String {
    let quoted = |title: &Option<String>| {
        let title = title.as_deref().unwrap_or_default();
        if is_german { format!("„{title}“") } else { format!("“{title}”") }
    };
    let (video, course, count) = (quoted(&notice.video_title), quoted(&notice.collection_title), notice.count);
    let by = notice.by.as_deref().unwrap_or(if is_german { "Jemand" } else { "Somebody" });
    // The reader's time zone is unknown here, so a date could be wrong by a day.
    let hours = notice.deadline.map_or(0, |deadline| triton_api::clock::now().duration_until(deadline).as_hours());
    let (soon, bald) = match (hours + 12) / 24 {
        _ if hours < 24 => ("within a day".to_owned(), "in weniger als einem Tag".to_owned()),
        1 => ("in one day".to_owned(), "in einem Tag".to_owned()),
        days => (format!("in {days} days"), format!("in {days} Tagen")),
    };
    let (english, german) = match (kind, count) {
        (NoticeKind::NewVideo, 1) => (format!("New in {course}: {video}"), format!("Neu in {course}: {video}")),
        (NoticeKind::NewVideo, _) => {
            (format!("{count} new videos in {course}"), format!("{count} neue Videos in {course}"))
        }
        (NoticeKind::Broadcast, _) => (format!("{video} is live now"), format!("{video} ist jetzt live")),
        (NoticeKind::Shared, 1) => {
            let title = if notice.video_id.is_some() { video } else { course };
            (format!("{by} shared {title} with you"), format!("{by} hat {title} mit dir geteilt"))
        }
        (NoticeKind::Shared, _) => {
            (format!("{count} videos were shared with you"), format!("{count} Videos wurden mit dir geteilt"))
        }
        (NoticeKind::Question, 1) => (format!("{by} asked about {video}"), format!("{by} hat eine Frage zu {video}")),
        (NoticeKind::Question, _) => (format!("{count} questions about {video}"), format!("{count} Fragen zu {video}")),
        (NoticeKind::Reply, 1) => (format!("{by} replied at {video}"), format!("{by} hat bei {video} geantwortet")),
        (NoticeKind::Reply, _) => (format!("{count} replies at {video}"), format!("{count} Antworten bei {video}")),
        (NoticeKind::Feedback, _) => {
            (format!("{by} gave feedback on {video}"), format!("{by} hat Rückmeldung zu {video} gegeben"))
        }
        (NoticeKind::HandIn, 1) => {
            (format!("{by} handed in {video} for {course}"), format!("{by} hat {video} für {course} abgegeben"))
        }
        (NoticeKind::HandIn, _) => (
            format!("{count} videos were handed in for {course}"),
            format!("{count} Videos wurden für {course} abgegeben"),
        ),
        (NoticeKind::Due, _) => (format!("{course} is due {soon}"), format!("{course} ist {bald} fällig")),
        (NoticeKind::Reminder, _) => {
            (format!("{by} reminds you to watch {course}"), format!("{by} erinnert dich daran, {course} anzusehen"))
        }
        (NoticeKind::Deletion, _) => (
            format!("The videos of {course} go to the trash {soon}"),
            format!("Die Videos von {course} kommen {bald} in den Papierkorb"),
        ),
        (NoticeKind::Failed, 1) => {
            (format!("{video} could not be processed"), format!("{video} konnte nicht verarbeitet werden"))
        }
        (NoticeKind::Failed, _) => (
            format!("{count} videos could not be processed"),
            format!("{count} Videos konnten nicht verarbeitet werden"),
        ),
        (NoticeKind::Warning | NoticeKind::Unknown, _) => {
            let text = notice.finding.as_ref().map(|finding| finding.text.as_str()).unwrap_or_default();
            (text.to_owned(), format!("Die Installation braucht Aufmerksamkeit: {text}"))
        }
    };
    if is_german { german } else { english }
}
