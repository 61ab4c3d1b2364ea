//! Lets the compiler refuse a plain put of a video or a collection. `make check` runs these examples.
//!
//! A video does not compile under any key:
//!
//! ```compile_fail,E0283
//! # use triton_metadata::journal::{Change, Expect};
//! # use triton_records::{CollectionRecord, RecordKey, VideoRecord};
//! # fn write(key: RecordKey, video: VideoRecord, collection: CollectionRecord) {
//! Change::new().put(key.clone(), Expect::Anything, &video);
//! # }
//! ```
//!
//! Neither does a collection:
//!
//! ```compile_fail,E0283
//! # use triton_metadata::journal::{Change, Expect};
//! # use triton_records::{CollectionRecord, RecordKey, VideoRecord};
//! # fn write(key: RecordKey, video: VideoRecord, collection: CollectionRecord) {
//! Change::new().put(key, Expect::Anything, &collection);
//! # }
//! ```
//!
//! Their keys take no other value:
//!
//! ```compile_fail,E0308
//! # use triton_metadata::journal::{Change, Expect};
//! # use triton_records::{CollectionRecord, RecordKey, VideoRecord};
//! # fn write(key: RecordKey, video: VideoRecord, collection: CollectionRecord) {
//! Change::new().put(RecordKey::video(video.id), Expect::Anything, &serde_json::json!(video));
//! # }
//! ```
//!
//! The same lines compile with the door for imports:
//!
//! ```no_run
//! # use triton_metadata::journal::{Change, Expect};
//! # use triton_records::{CollectionRecord, RecordKey, VideoRecord};
//! # fn write(key: RecordKey, video: VideoRecord, collection: CollectionRecord) {
//! Change::new().put_imported(key.clone(), Expect::Anything, &video);
//! Change::new().put_imported(key, Expect::Anything, &collection);
//! Change::new().put_imported(RecordKey::video(video.id), Expect::Anything, &serde_json::json!(video));
//! # }
//! ```

use triton_records::{CollectionRecord, VideoRecord};

/// Every type except the records of videos and collections.
///
/// Rust has no negative bounds. These two have a second implementation instead, so the compiler cannot infer `Proof`,
/// and its error shows the names below. Other crates cannot name the trait.
pub trait PlainRecord<Proof> {}

pub enum IsPlain {}
pub enum UsePutVideoInstead {}
pub enum UsePutCollectionInstead {}

impl<T> PlainRecord<IsPlain> for T {}
impl PlainRecord<UsePutVideoInstead> for VideoRecord {}
impl PlainRecord<UsePutCollectionInstead> for CollectionRecord {}
