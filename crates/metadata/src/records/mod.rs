//! The records of videos, their uploads and jobs, and of blobs to delete.
//!
//! Records are JSON with a version. Fields that this version does not know are kept in `rest` at any depth, so an older
//! process can run beside a newer one (see [`triton_api::unknown_fields`]). A part of a record that is replaced as a
//! whole, such as a lease, has its own `rest`: the next lease must not inherit fields from the previous one.

pub mod api_view;
mod caption_record;
mod chapters;
mod job_record;
mod job_result;
mod position_record;
mod poster;
mod restore_record;
mod title;
mod track_record;
mod trash_record;
mod upload_record;
mod video_record;

pub use caption_record::{AvailableCaption, CaptionRecord};
pub use job_record::{JobKind, JobRecord, Lease};
pub use job_result::{Encoding, JobResult, Stills};
pub use position_record::PositionRecord;
pub use restore_record::RestoreRecord;
pub use title::{Title, TitleError, title_of_file};
pub use track_record::{RENDITIONS_MAX, StoredRendition, TrackKind, TrackRecord};
pub use trash_record::TrashRecord;
pub use upload_record::{UploadKind, UploadRecord, UploadState};
pub use video_record::{LinkRecord, LinkTarget, Original, PART_BYTES, Published, VideoAccess, VideoRecord};
