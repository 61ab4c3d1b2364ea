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
    quantities::{clock, utc},
    table::{self, enum_name, fields},
};

pub(super) fn list(page: &Page<Collection>) -> String {
    let has_notes = page.items.iter().any(|collection| !note(collection).is_empty());
    let mut headings = vec!["ID", "~TITLE", "VISIBILITY", ">VIDEOS", ">LENGTH", "~OWNER", "~AUDIENCE"];
    headings.extend(has_notes.then_some("NOTE"));
    let mut rows = table::with_headings(&headings);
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
        table::add(&mut rows, cells.into_iter().chain(has_notes.then(|| note(collection))));
    }
    table::render(&rows, "No collections.")
}

fn note(collection: &Collection) -> String {
    let deletion = if collection.deletion_waits { "deletion waits since" } else { "deletion on" };
    let notes = [
        collection.archived.then(|| "archived".to_owned()),
        collection.available_until.map(|time| format!("until {}", utc(time))),
        collection.delete_on.map(|day| format!("{deletion} {day}")),
    ];
    notes.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

fn deletion(collection: &Collection) -> String {
    match collection.delete_on {
        Some(day) if collection.deletion_waits => format!(
            "{day} had passed at a restore. Confirm it with `collection edit --delete-on {day}`, or cancel it with \
             `--delete-on none`"
        ),
        Some(day) => format!("on {day} at noon UTC: its attendance, and its own videos except lent ones"),
        None => String::new(),
    }
}

pub(super) fn details(session: &Session, collection: &Collection) -> String {
    let unreleased = Some(collection.unreleased_count).filter(|count| *count > 0);
    let lent = collection.lent_count.filter(|count| *count > 0);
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
        ("Comments", if collection.allow_comments { "on".to_owned() } else { String::new() }),
        ("Attendance", if collection.takes_attendance { "recorded".to_owned() } else { String::new() }),
        ("Due", collection.due_at.map_or_default(utc)),
        ("Ends", collection.available_until.map_or_default(utc)),
        ("Archived", if collection.archived { "yes, which ends no access".to_owned() } else { String::new() }),
        ("Deletion", deletion(collection)),
        ("Videos", collection.video_count.to_string()),
        ("Lent to it", lent.map_or_default(|count| count.to_string())),
        ("Not released", unreleased.map_or_default(|count| count.to_string())),
        ("Page", session.link(&format!("/c/{}", collection.id))),
        ("Feed", collection.feed.as_deref().map_or_default(|path| session.link(path))),
    ])
}

pub(super) fn videos(collection: CollectionId, videos: &[Video]) -> String {
    let mut rows = table::with_headings(&["ID", "~TITLE", "STATE", ">LENGTH", "VISIBILITY", "NOTE", "~AUDIENCE"]);
    for video in videos {
        let loan = video.loan.iter().chain(&video.loans).find(|loan| loan.collection == collection);
        let start = video.available_from.max(loan.and_then(|loan| loan.available_from));
        let notes = [
            (video.collection != Some(collection)).then(|| if loan.is_some() { "lent" } else { "shortcut" }.to_owned()),
            video.hidden_from_audience.then(|| "hidden from some viewers".to_owned()),
            Some(video_command::hand_in(video)).filter(|text| !text.is_empty()).map(|text| format!("handed in {text}")),
            start.map(|time| format!("from {}", utc(time))),
            video.available_until.map(|time| format!("until {}", utc(time))),
        ];
        let cells = [
            video.id.to_string(),
            video.title.clone(),
            video_command::state(video),
            video.duration_ms.map_or_default(clock),
            enum_name(&video.visibility),
            notes.into_iter().flatten().collect::<Vec<_>>().join(", "),
            who_can_watch(video.audience.as_ref()),
        ];
        table::add(&mut rows, cells);
    }
    table::render(&rows, "No videos.")
}
