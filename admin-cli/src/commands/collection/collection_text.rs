//! Formats collections for people.

use triton_api::{
    CollectionId, Page,
    rest::{collection::Collection, video::Video},
};

use crate::{
    commands::{
        audience_flags::{names, who_can_watch},
        video_command,
    },
    connection::Session,
    quantities::clock,
    table::{self, enum_name, fields},
};

pub(super) fn list(page: &Page<Collection>) -> String {
    let mut rows = table::with_headings(&["ID", "~TITLE", "VISIBILITY", ">VIDEOS", ">LENGTH", "~OWNER", "~AUDIENCE"]);
    for collection in &page.items {
        let cells = [
            collection.id.to_string(),
            collection.title.clone(),
            enum_name(&collection.visibility),
            collection.video_count.to_string(),
            clock(collection.duration_ms),
            collection.owner.clone().unwrap_or_default(),
            who_can_watch(collection.audience.as_ref()),
        ];
        table::add(&mut rows, cells);
    }
    table::render(&rows, "No collections.")
}

pub(super) fn details(session: &Session, collection: &Collection) -> String {
    let unreleased = Some(collection.unreleased_count).filter(|count| *count > 0);
    fields(&[
        ("Id", collection.id.to_string()),
        ("Title", collection.title.clone()),
        ("Description", collection.description.clone()),
        ("Audience", who_can_watch(collection.audience.as_ref())),
        ("Visibility", enum_name(&collection.visibility)),
        ("Shared with", names(collection.shared_with.as_ref())),
        ("Owner", collection.owner.clone().unwrap_or_default()),
        ("Editors", names(collection.editors.as_ref())),
        ("Lack role", names(collection.editors_without_role.as_ref())),
        ("Order", enum_name(&collection.order)),
        ("Attendance", if collection.takes_attendance { "recorded".to_owned() } else { String::new() }),
        ("Due", collection.due_at.map(|time| time.strftime("%F %R UTC").to_string()).unwrap_or_default()),
        ("Videos", collection.video_count.to_string()),
        ("Not released", unreleased.map(|count| count.to_string()).unwrap_or_default()),
        ("Page", session.link(&format!("/c/{}", collection.id))),
        ("Feed", collection.feed.as_deref().map(|path| session.link(path)).unwrap_or_default()),
    ])
}

pub(super) fn videos(collection: CollectionId, videos: &[Video]) -> String {
    let mut rows = table::with_headings(&["ID", "~TITLE", "STATE", ">LENGTH", "VISIBILITY", "NOTE", "~AUDIENCE"]);
    for video in videos {
        let notes = [
            (video.collection != Some(collection)).then(|| "shortcut".to_owned()),
            Some(video_command::hand_in(video)).filter(|text| !text.is_empty()).map(|text| format!("handed in {text}")),
            video.available_from.map(|time| time.strftime("from %F %R UTC").to_string()),
        ];
        let cells = [
            video.id.to_string(),
            video.title.clone(),
            video_command::state(video),
            video.duration_ms.map(clock).unwrap_or_default(),
            enum_name(&video.visibility),
            notes.into_iter().flatten().collect::<Vec<_>>().join(", "),
            who_can_watch(video.audience.as_ref()),
        ];
        table::add(&mut rows, cells);
    }
    table::render(&rows, "No videos.")
}
