//! The commands that copy a collection, and give its lent videos a later start.

use std::fmt::Write as _;

use triton_api::{
    CollectionId,
    rest::loan::{CopiedCollection, LoanPatch, NewCopy},
};

use super::{Selection, collection_text, show_with_videos};
use crate::{commands::video_edit_command::NewTime, connection::Session, failure::Failure, table};

pub(super) async fn copy(session: &Session, id: CollectionId, title: String) -> Result<(), Failure> {
    let copied = session.client.copy_collection(id, &NewCopy { title }).await?;
    session.output.show(&copied, |CopiedCollection { collection, not_lent }| {
        let mut text = collection_text::details(session, collection);
        if !not_lent.is_empty() {
            let mut rows = table::with_headings(&["ID", "~TITLE"]);
            for video in not_lent {
                table::add(&mut rows, [video.id.to_string(), video.title.clone().unwrap_or_default()]);
            }
            write!(text, "\n\nThe copy lacks the videos that you cannot lend:\n{}", table::render(&rows, "")).ok();
        }
        text
    })
}

pub(super) async fn schedule(session: &Session, selection: Selection, start: NewTime) -> Result<(), Failure> {
    let (id, patch) = (selection.collection.id, LoanPatch { available_from: Some(start.0) });
    for video in selection.videos {
        session.client.edit_loan(id, video, &patch).await?;
    }
    show_with_videos(session, id).await
}
