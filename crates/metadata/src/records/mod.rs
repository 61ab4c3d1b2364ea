//! The records of videos and collections, of uploads and jobs, and of blobs to delete.
//!
//! Records are JSON with a version. Fields that this version does not know are kept in `rest` at any depth, so an older
//! process can run beside a newer one (see [`triton_api::unknown_fields`]). A part of a record that is replaced as a
//! whole, such as a lease, has its own `rest`: the next lease must not inherit fields from the previous one.

pub mod api_view;
mod caption_record;
mod chapters;
mod collection_record;
mod course_record;
mod job_kind;
mod job_record;
mod job_result;
mod loan_record;
mod messages;
mod packed;
mod position_record;
mod poster;
mod queue_place;
mod stream_record;
mod tags;
mod title;
mod track_record;
mod transcription_record;
mod trash_record;
mod upload_record;
mod video_media;
mod video_record;
mod work_mark;

pub use caption_record::{AvailableCaption, CaptionRecord};
pub use collection_record::{CollectionLinkTarget, CollectionRecord, EntriesRecord, People};
pub use course_record::{CourseId, CourseRecord, Enrolment};
pub use job_kind::{Ability, After, JobKind, JobRules, Piece};
pub use job_record::{JobRecord, Lease};
pub use job_result::{Encoding, JobResult, Stills};
pub use loan_record::{Availability, LoanRecord, VideoCollections, Within};
pub use messages::{
    CommentRecord, DiscussionId, NOTICES_KEPT_FOR, NoticeEntry, NoticeKind, NoticeRecord, OutboxRecord, Recipient,
};
pub use packed::{Deflated, HistoryRecord, RenditionsRecord, StoredRendition, TrackSummary};
pub use position_record::PositionRecord;
pub use queue_place::{Line, QueuePlace, is_awaited_by_viewer};
pub use stream_record::{StreamLinkTarget, StreamRecord};
pub use tags::{TagError, checked_tags, folded_tag};
pub use title::{Title, TitleError, title_of_file};
pub use track_record::{RENDITIONS_MAX, TrackKind, TrackRecord};
pub use transcription_record::{Occasion, TranscriptionRecord};
pub use trash_record::{EarlyTrash, TrashRecord};
pub use upload_record::{UploadKind, UploadRecord, UploadState};
pub use video_media::{
    BlobSet, BroadcastEvent, BroadcastRecord, CaptionSources, CompleteCaption, CutsRecord, DeckRecord, Download,
    EndReason, Event, FormerFileRecord, FoundFiles, FoundVideos, Mark, Media, MovedCaptions, SlidesRecord, SourceNote,
    Work, cut_chapters,
};
pub use video_record::{HandIn, LinkRecord, LinkTarget, Original, PART_BYTES, Published, VideoAccess, VideoRecord};
pub use work_mark::{RestoreRecord, Task, TaskRecord, WorkKind, WorkMark};
