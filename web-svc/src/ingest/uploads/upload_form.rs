//! The multipart form that uploads a new video.

use tracing::Instrument as _;
use triton_accounts::Identity;
use triton_api::{
    ProblemCode, ProblemType, Refusal, VideoId,
    rest::{
        upload::MISSING_FILE,
        video::{DESCRIPTION_CHARS_MAX, UploadQuery},
    },
};
use triton_records::VideoRecord;

use super::{
    ActiveUpload, SizeLimit, UploadError, Uploader,
    begin::begin,
    details::{self, Details},
    finish::{discard, queue},
    multipart::{Form, FormField},
    receive_body::Receiver,
};
use crate::ingest::Ingest;

/// The maximum length of a text field, in bytes.
const TEXT_BYTES_MAX: usize = 4 * DESCRIPTION_CHARS_MAX;

/// The maximum number of fields in a form.
const FIELDS_MAX: u32 = 64;

/// The completely received original of a form.
struct Received {
    record: VideoRecord,
    len_bytes: u64,
}

/// Reads the whole form and queues its video. If anything fails, everything received so far is removed. The details in
/// `query` apply unless the form names them. With `replaces`, that video gets the file.
pub async fn upload_form(
    app: &Ingest,
    caller: &Identity,
    uploader: &Uploader,
    query: &UploadQuery,
    replaces: Option<VideoId>,
    form: &mut Form,
) -> Result<VideoRecord, UploadError> {
    let mut details = Details::default();
    details.add_query(query);
    details.replaces = replaces;
    details.check(app, caller).await?;
    let active = app.uploads.begin(VideoId::generate(), uploader.owner);
    let mut parts = 0;
    let received = read_form(app, caller, &active, uploader, details, form, &mut parts).await;
    // The check can take longer than the client or a proxy waits, so it continues without them.
    let work = Box::pin(finish_form(app.clone(), active, received, parts));
    app.tasks.spawn(work.in_current_span()).await.map_err(UploadError::Panicked)?
}

/// Queues the video of a completely received form. After an error, removes everything received so far.
async fn finish_form(
    app: Ingest,
    active: ActiveUpload,
    received: Result<(Received, Details), UploadError>,
    parts: u64,
) -> Result<VideoRecord, UploadError> {
    // The file counts as a video once it is queued. It must never count twice, because that could stop other uploads.
    active.count_bytes(0);
    let queued = match received {
        Ok((Received { record, len_bytes }, details)) => queue(&app, &record, len_bytes, Some(&details)).await,
        Err(error) => Err(error),
    };
    let error = match queued {
        Ok(record) => return Ok(record),
        Err(error) => error,
    };
    // Cancelling an upload deletes its record and its parts, so every later step can fail.
    let is_cancelled = parts > 0 && matches!(app.store.video(active.id).await, Ok(None));
    discard(&app, active.id, parts).await;
    Err(if is_cancelled { UploadError::Cancelled } else { error })
}

async fn read_form(
    app: &Ingest,
    caller: &Identity,
    active: &ActiveUpload,
    uploader: &Uploader,
    mut details: Details,
    form: &mut Form,
    parts: &mut u64,
) -> Result<(Received, Details), UploadError> {
    let (mut received, mut fields) = (None, 0);
    while let Some(field) = form.next().await? {
        fields += 1;
        if fields > FIELDS_MAX {
            return Err(UploadError::Form(format!("The form has more than {FIELDS_MAX} fields.")));
        }
        match field.name().to_owned().as_str() {
            name if details::NAMES.contains(&name) => {
                details.set(name, &field.text(TEXT_BYTES_MAX).await?)?;
                details.check(app, caller).await?;
            }
            "file" if received.is_some() => {
                return Err(UploadError::Form("The form has two fields `file`. Send one video per request.".into()));
            }
            "file" => received = Some(receive_file(app, active, uploader, details.replaces, field, parts).await?),
            other => {
                let other: String = other.chars().take(40).collect();
                return Err(UploadError::Form(format!(
                    "The form has an unknown field `{other}`. The fields are {} and file.",
                    details::NAMES.join(", ")
                )));
            }
        }
    }
    let missing = || {
        Refusal::new(ProblemType::BadRequest, format!("{MISSING_FILE}. With curl: -F file=@clip.mp4"))
            .with_code(ProblemCode::MissingFile)
    };
    let received = received.ok_or_else(missing)?;
    details.complete(app, caller).await?;
    Ok((received, details))
}

async fn receive_file(
    app: &Ingest,
    active: &ActiveUpload,
    uploader: &Uploader,
    replaces: Option<VideoId>,
    mut field: FormField<'_>,
    parts: &mut u64,
) -> Result<Received, UploadError> {
    let file_name = field.file_name();
    let (id, owner) = (active.id, uploader.owner);
    let mut size_limit = SizeLimit::of(app, owner, Some(id), replaces).await?;
    let record = begin(app, id, owner, replaces, &file_name).await?;
    let memory = app.uploads.part_memory.for_client(uploader.client);
    let mut receiver = Receiver::new(app.ring.clone(), memory, id);
    while let Some(chunk) = field.chunk().await? {
        let received_bytes = receiver.received_bytes() + chunk.len() as u64;
        size_limit.check_received(app, owner, id, received_bytes).await?;
        active.count_bytes(received_bytes);
        let taken = receiver.push(chunk).await;
        let has_new_part = receiver.parts() > *parts;
        *parts = receiver.parts();
        taken?;
        if has_new_part && app.store.video(id).await?.is_none() {
            return Err(UploadError::Cancelled);
        }
    }
    // Count the last part, too: it may have been written even if `finish` fails.
    *parts = receiver.parts() + 1;
    let len_bytes = receiver.finish().await?;
    Ok(Received { record, len_bytes })
}
