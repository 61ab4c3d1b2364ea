//! Creates an upload.

use std::collections::HashSet;

use triton_accounts::{Identity, links::token_hash};
use triton_api::{
    ProblemCode, ProblemType, Refusal, UnknownFields, UserId, VideoId,
    rest::{account::NAME_CHARS_MAX, upload::CONCAT_UPLOADS_MAX, video::UploadQuery},
};
use triton_http::{ClientAddress, monitoring::trace};
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::{HandIn, RecordKey, Title, UploadKind, UploadRecord, UploadState, VideoRecord};

use super::{
    TusError,
    concat::{find_piece, is_whole},
    tus_metadata,
};
use crate::{
    ingest::{
        Ingest,
        uploads::{SizeLimit, UploadError, Uploader, bytes_left_for_hand_in, expected_files::commit_upload},
    },
    library::links::hand_ins::OpenLink,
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
    pub caller: Identity,
    /// The hand-in link with which the caller uploads.
    pub(crate) hand_in: Option<OpenLink>,
    /// The kind of upload.
    pub kind: UploadKind,
    /// The length of the whole upload. `None` if the client declares it later, and for a final upload, whose
    /// length is the sum of its pieces.
    pub len_bytes: Option<u64>,
    /// The value of `Upload-Metadata`.
    pub metadata: String,
    /// The details of the video, unless the metadata names them.
    pub query: UploadQuery,
    /// The partial uploads that a final upload joins.
    pub pieces: Vec<VideoId>,
}

/// Creates an upload. Unless it is a partial one, also creates its video in the state `uploading`.
pub async fn create(app: &Ingest, new: NewUpload) -> Result<UploadRecord, TusError> {
    let owner = new.uploader.owner;
    let mut metadata = tus_metadata::parse(&new.metadata)?;
    if let Some(link) = &new.hand_in {
        if new.kind != UploadKind::Single || new.len_bytes.is_none() {
            return Err(TusError::Header("A hand-in link takes whole files of a known Upload-Length.".to_owned()));
        }
        metadata.details = metadata.details.handed_in(link.collection.id);
    } else {
        metadata.details.add_query(&new.query);
        metadata.details.complete(app, &new.caller).await?;
    }
    let known_bytes =
        if new.kind == UploadKind::Final { Some(total(app, owner, &new.pieces).await?) } else { new.len_bytes };
    let (len_bytes, bytes_max) = (known_bytes.unwrap_or(app.upload_bytes_max), app.upload_bytes_max);
    if len_bytes > bytes_max {
        return Err(UploadError::TooLarge { bytes_max }.into());
    }
    // The parts of a final upload already count towards the person's quota. A hand-in link has its own check.
    if new.kind != UploadKind::Final && new.hand_in.is_none() {
        SizeLimit::of(app, owner, None, metadata.details.replaces).await?.check(known_bytes.unwrap_or_default())?;
    }
    // Held until the commit. So the limits can be exceeded only by uploads that are created at the same time.
    let _permit = app.uploads.creations.acquire().await;
    let client = digest(new.uploader.client);
    // Hand-ins count for the owner, who must still be able to upload.
    let own_max = if new.hand_in.is_some() { UNFINISHED_OWN_MAX / 2 } else { UNFINISHED_OWN_MAX };
    check_unfinished_limits(app, &client, owner, own_max).await?;
    let (id, now) = (VideoId::generate(), app.now());
    let record = UploadRecord {
        v: 1,
        id,
        kind: new.kind,
        state: UploadState::Open,
        reason: None,
        refusal: None,
        refusal_code: None,
        len_bytes,
        is_length_deferred: known_bytes.is_none(),
        traceparent: trace::current(),
        offset_bytes: 0,
        token: 0,
        tail: None,
        tails: Vec::new(),
        client: Some(client),
        owner,
        hand_in_link: new.hand_in.as_ref().map(|open| open.link.id),
        hand_in_token_hash: new.hand_in.as_ref().map(|open| token_hash(&open.link.token)),
        metadata: metadata.returned_pairs,
        pieces: new.pieces,
        touched_at: now,
        expires_at: now + app.uploads.expiry,
        rest: UnknownFields::new(),
    };
    let mut change = Change::new().put(RecordKey::upload(id), Expect::Absent, &record)?;
    if record.kind != UploadKind::Partial {
        let mut video = VideoRecord::uploading(id, owner, &metadata.file_name, app.now());
        metadata.details.apply(&mut video, app.now()).map_err(UploadError::from)?;
        video.downloads_off = new.hand_in.as_ref().is_some_and(|open| open.link.downloads_off);
        video.hand_in = record.hand_in_link.map(|link| {
            let (sender, from) = (new.caller.user_id(), sender_name(&new.caller, &metadata.sender));
            let assignment = new.hand_in.as_ref().and_then(|open| open.link.name.clone());
            let title = Some(video.title.clone());
            let file_name = Some(video.original.file_name.clone());
            HandIn { link, len_bytes, from, sender, assignment, is_released: false, title, file_name }
        });
        change = change.create_video(&video)?;
    }
    let replaces = metadata.details.replaces.filter(|_| record.kind != UploadKind::Partial);
    match &new.hand_in {
        Some(link) => commit_hand_in(app, link, len_bytes, change).await?,
        None => commit_upload(app, change, id, replaces).await?,
    }
    Ok(record)
}

/// The name of the account, or else the name that the sender has typed.
fn sender_name(caller: &Identity, typed: &str) -> Option<String> {
    match caller {
        Identity::Person(person) => Some(person.display_name.clone()),
        _ => Title::parse(&typed.chars().take(NAME_CHARS_MAX).collect::<String>()).ok().map(Title::into_string),
    }
}

/// Commits the upload if it fits into the quota of the link, and into that of the collection's owner.
async fn commit_hand_in(app: &Ingest, link: &OpenLink, len_bytes: u64, change: Change) -> Result<(), UploadError> {
    let _permit = app.uploads.hand_ins.acquire().await;
    decide(&*app.journal, || async {
        let change = link.with_reservation::<UploadError>(app, change.clone()).await?;
        let bytes_left = bytes_left_for_hand_in(app, link).await?;
        if len_bytes > bytes_left {
            let detail = format!(
                "The file does not fit: this link has room for {bytes_left} more bytes. Ask the person who sent it."
            );
            return Err(Refusal::new(ProblemType::InsufficientStorage, detail)
                .with_code(ProblemCode::OverQuota)
                .into());
        }
        Ok(((), Some(change)))
    })
    .await
}

async fn check_unfinished_limits(app: &Ingest, client: &str, owner: Option<UserId>, max: u64) -> Result<(), TusError> {
    let unfinished = app.store.unfinished_uploads(client, owner).await?;
    if unfinished.own >= max {
        return Err(TusError::ManyUnfinished { max });
    }
    if unfinished.all >= UNFINISHED_MAX { Err(TusError::Full) } else { Ok(()) }
}

/// Identifies a client without storing its address.
fn digest(client: ClientAddress) -> String {
    blake3::hash(client.network().to_string().as_bytes()).to_hex().chars().take(16).collect()
}

/// The total length of the partial uploads. Each of them must be complete and belong to the same person.
async fn total(app: &Ingest, owner: Option<UserId>, pieces: &[VideoId]) -> Result<u64, TusError> {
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
