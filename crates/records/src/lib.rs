//! The records of videos and collections, of uploads and jobs, and of blobs to delete.
//!
//! Records are JSON with a version. Fields that this version does not know are kept in `rest` at any depth, so an older
//! process can run beside a newer one (see [`triton_api::unknown_fields`]). A part of a record that is replaced as a
//! whole, such as a lease, has its own `rest`: the next lease must not inherit fields from the previous one.

pub mod api_view;
pub mod audience;
mod channel_record;
mod collections;
mod entity_tags;
mod guarded_key;
mod jobs;
mod messages;
mod packed;
mod position_record;
mod record_key;
mod running_time;
mod stream_record;
mod taking_part;
mod trash_record;
mod upload_record;
mod video;
mod video_media;
mod work_mark;

pub use channel_record::{ChannelRecord, Follow, Handle, HandleError, HandleRecord};
pub use collections::{
    assignment_record::{Assignments, InstructionsRecord},
    collection_record::{CollectionLinkTarget, CollectionRecord, EntriesRecord, People},
    course_record::{CourseId, CourseRecord, Enrolment},
    loan_record::{Availability, LoanRecord, VideoCollections, Within},
};
pub use guarded_key::GuardedKey;
pub use jobs::{
    job_kind::{Ability, After, JobKind, JobRules, Piece},
    job_record::{Attempt, JobRecord, Lease},
    job_result::{Encoding, JobResult, Stills},
    queue_place::{Line, QueuePlace, is_awaited_by_viewer},
    timeline_record::TimelineRecord,
    track_record::{RENDITIONS_MAX, TrackKind, TrackRecord},
};
pub use messages::{
    CommentRecord, DiscussionId, NOTICES_KEPT_FOR, NoticeEntry, NoticeKind, NoticeRecord, OutboxRecord, Recipient,
};
pub use packed::{Deflated, HistoryRecord, RenditionsRecord, StoredRendition, TrackSummary};
pub use position_record::PositionRecord;
pub use record_key::RecordKey;
pub use running_time::{ConfirmedTime, RunningTime};
pub use stream_record::{StreamLinkTarget, StreamRecord};
pub use taking_part::{LikeRecord, ReportRecord};
pub use trash_record::{EarlyTrash, TrashRecord};
pub use upload_record::{UploadKind, UploadRecord, UploadState};
pub use video::{
    caption_record::{AvailableCaption, CaptionRecord},
    import_record::{ImportRecord, ImportStep},
    tags::{TagError, checked_tags, folded_tag},
    title::{Title, TitleError, title_of_file},
    transcription_record::{Occasion, TranscriptionRecord},
    video_record::{HandIn, LinkRecord, LinkTarget, Original, PART_BYTES, Published, VideoAccess, VideoRecord},
};
pub use video_media::{
    BlobSet, BroadcastEvent, BroadcastRecord, CaptionSources, CompleteCaption, CutsRecord, DeckRecord, Deferred,
    Download, EndReason, Event, FileNumber, FormerFileRecord, FoundFiles, FoundVideos, Mark, Media, MovedCaptions,
    SlidesRecord, SourceNote, Version, Work, cut_chapters,
};
pub use work_mark::{GroupChange, RestoreRecord, Task, TaskRecord, WorkKind, WorkMark};
