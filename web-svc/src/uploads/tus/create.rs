//! Creates an upload.

use std::collections::HashSet;

use jiff::Timestamp;
use triton_api::{
    UnknownFields, UserId, VideoId,
    rest::{upload::CONCAT_UPLOADS_MAX, video::Visibility},
};
use triton_http::ClientAddress;
use triton_metadata::{
    journal::{Change, Expect, RecordKey},
    records::{UploadKind, UploadRecord, UploadState, VideoRecord},
};

use super::{
    TusError,
    concat::{find_piece, is_whole},
    tus_metadata,
};
use crate::{
    app::App,
    uploads::{UploadError, Uploader},
};

/// The maximum number of unfinished uploads per person, or per client without an account. Incomplete ones stay for a
/// day. All clients behind an unknown proxy count as one.
const UNFINISHED_OWN_MAX: u64 = 1_000;
/// The maximum number of all unfinished uploads.
const UNFINISHED_MAX: u64 = 10_000;

/// The upload that a client asks for.
#[derive(Debug, Clone)]
pub struct NewUpload {
    pub uploader: Uploader,
    /// The kind of upload.
    pub kind: UploadKind,
    /// The length of the whole upload. `None` if the client declares it later, and for a final upload, whose
    /// length is the sum of its pieces.
    pub len_bytes: Option<u64>,
    /// The value of `Upload-Metadata`.
    pub metadata: String,
    /// The audience of the video, unless the metadata names one.
    pub visibility: Option<Visibility>,
    /// The partial uploads that a final upload joins.
    pub pieces: Vec<VideoId>,
}

/// Creates an upload. Unless it is a partial one, also creates its video in the state `uploading`.
pub async fn create(app: &App, new: NewUpload) -> Result<UploadRecord, TusError> {
    let owner = new.uploader.owner;
    let mut metadata = tus_metadata::parse(&new.metadata)?;
    metadata.details.visibility = metadata.details.visibility.or(new.visibility);
    metadata.details.complete_visibility(app).await?;
    let known_bytes =
        if new.kind == UploadKind::Final { Some(total(app, owner, &new.pieces).await?) } else { new.len_bytes };
    let (len_bytes, bytes_max) = (known_bytes.unwrap_or(app.upload_bytes_max), app.upload_bytes_max);
    if len_bytes > bytes_max {
        return Err(UploadError::TooLarge { bytes_max }.into());
    }
    // The parts of a final upload already count towards the person's quota.
    if new.kind != UploadKind::Final {
        new.uploader.size_limit.check(known_bytes.unwrap_or_default())?;
    }
    // Held until the commit. So the limits can be exceeded only by uploads that are created at the same time.
    let _permit = app.uploads.creations.acquire().await;
    let client = digest(new.uploader.client);
    check_unfinished_limits(app, &client, owner).await?;
    let (id, now) = (VideoId::generate(), Timestamp::now());
    let record = UploadRecord {
        v: 1,
        id,
        kind: new.kind,
        state: UploadState::Open,
        reason: None,
        refusal: None,
        len_bytes,
        is_length_deferred: known_bytes.is_none(),
        offset_bytes: 0,
        token: 0,
        tail: None,
        tails: Vec::new(),
        client: Some(client),
        owner,
        metadata: metadata.returned_pairs,
        pieces: new.pieces,
        touched_at: now,
        expires_at: now + app.uploads.expiry,
        rest: UnknownFields::new(),
    };
    let mut change = Change::new().put(RecordKey::upload(id), Expect::Absent, &record)?;
    if record.kind != UploadKind::Partial {
        let mut video = VideoRecord::uploading(id, owner, &metadata.file_name);
        metadata.details.apply(&mut video);
        change = change.put(RecordKey::video(id), Expect::Absent, &video)?;
    }
    app.journal.commit(change).await?;
    Ok(record)
}

async fn check_unfinished_limits(app: &App, client: &str, owner: Option<UserId>) -> Result<(), TusError> {
    let unfinished = app.store.unfinished_uploads(client, owner).await?;
    if unfinished.own >= UNFINISHED_OWN_MAX {
        return Err(TusError::ManyUnfinished { max: UNFINISHED_OWN_MAX });
    }
    if unfinished.all >= UNFINISHED_MAX { Err(TusError::Full) } else { Ok(()) }
}

/// Identifies a client without storing its address.
fn digest(client: ClientAddress) -> String {
    blake3::hash(client.network().to_string().as_bytes()).to_hex().chars().take(16).collect()
}

/// The total length of the partial uploads. Each of them must be complete and belong to the same person.
async fn total(app: &App, owner: Option<UserId>, pieces: &[VideoId]) -> Result<u64, TusError> {
    // A repeated piece would need space that its upload did not count.
    let is_repeated = pieces.iter().collect::<HashSet<_>>().len() < pieces.len();
    if pieces.is_empty() || pieces.len() > CONCAT_UPLOADS_MAX || is_repeated {
        let detail = format!("Upload-Concat: a final upload joins 1 to {CONCAT_UPLOADS_MAX} different partial ones.");
        return Err(TusError::Header(detail));
    }
    let mut len_bytes = 0_u64;
    for id in pieces {
        let piece = find_piece(app, *id).await?;
        if piece.owner != owner || piece.kind != UploadKind::Partial || !is_whole(&piece) {
            return Err(TusError::Piece { id: *id });
        }
        len_bytes = len_bytes.saturating_add(piece.len_bytes);
    }
    Ok(len_bytes)
}
