//! The commands that copy a collection, and change its loans.

use std::fmt::Write as _;

use triton_api::{
    CollectionId,
    rest::loan::{CopiedCollection, LoanPatch, NewCopy},
};

use super::{Selection, collection_text, show_with_videos};
use crate::{commands::video_edit_command::NewTime, connection::Session, failure::Failure, table};

pub(super) async fn copy(
    session: &Session,
    id: CollectionId,
    title: String,
    allow_download: bool,
) -> Result<(), Failure> {
    let copied = session.client.copy_collection(id, &NewCopy { title, allow_download }).await?;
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
    edit(session, selection, LoanPatch { available_from: Some(start.0), ..LoanPatch::default() }).await
}

pub(super) async fn allow_download(session: &Session, selection: Selection, is_allowed: bool) -> Result<(), Failure> {
    edit(session, selection, LoanPatch { allow_download: Some(is_allowed), ..LoanPatch::default() }).await
}

async fn edit(session: &Session, selection: Selection, patch: LoanPatch) -> Result<(), Failure> {
    let id = selection.collection.id;
    for video in selection.videos {
        session.client.edit_loan(id, video, &patch).await?;
    }
    show_with_videos(session, id).await
}
