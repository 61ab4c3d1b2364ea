//! Finds the blobs that metadata refers to. In doubt, a blob counts as referenced.

use std::collections::{BTreeSet, HashMap};

use futures_util::TryStreamExt;
use triton_api::{BlobKey, Generation, RecordKind, VideoId};
use triton_metadata::store::{Snapshot, StoreError};
use triton_records::{BlobSet, Media, VideoRecord};

/// The referenced blobs of one video.
#[derive(Debug, Default, PartialEq, Eq)]
struct VideoReferences {
    /// True if one of its records has an unknown format. Then all its blobs count as referenced.
    all: bool,
    sets: BTreeSet<BlobSet>,
}

/// The references to blobs in all records.
#[derive(Debug, Default)]
pub(crate) struct References(HashMap<VideoId, VideoReferences>);

/// Returns a function that tells if the metadata refers to a blob now.
pub async fn needed_blobs(
    store: &triton_metadata::store::Store,
) -> Result<impl Fn(&BlobKey) -> bool + use<>, StoreError> {
    let references = References::read(&mut store.snapshot().await?).await?;
    Ok(move |key: &BlobKey| {
        !references.is_orphan(key) && BlobSet::of(key).is_none_or(|(id, _)| !references.is_lost(id))
    })
}

impl References {
    /// Reads every record of the snapshot.
    pub(crate) async fn read(snapshot: &mut Snapshot) -> Result<Self, StoreError> {
        let mut references = Self::default();
        for kind in snapshot.kinds().await? {
            let mut records = snapshot.records(&kind);
            while let Some((key, json)) = records.try_next().await? {
                references.add_record(key.as_str(), &json);
            }
        }
        Ok(references)
    }

    /// Creates a set in which everything of one video is referenced.
    #[cfg(test)]
    pub(crate) fn all_of(id: VideoId) -> Self {
        Self(HashMap::from([(id, VideoReferences { all: true, ..VideoReferences::default() })]))
    }

    fn add_record(&mut self, record: &str, json: &str) {
        use RecordKind as Kind;
        let mut parts = record.split('/').skip(1);
        let Some(id) = parts.next().and_then(|id| id.parse::<VideoId>().ok()) else { return };
        match Kind::of(record) {
            Kind::Video => match serde_json::from_str::<Media>(json) {
                // Without the first original, all uploaded files of the video would count as lost.
                Ok(media) => media.blobs().into_iter().chain([BlobSet::Original(id)]).for_each(|set| self.add(id, set)),
                Err(_) => self.0.entry(id).or_default().all = true,
            },
            Kind::Upload => self.add(id, BlobSet::Original(id)),
            Kind::Plan | Kind::Track | Kind::Renditions | Kind::Job | Kind::Trash => {
                match parts.next().and_then(|text| text.parse().ok()) {
                    Some(0) => self.add(id, BlobSet::Original(id)),
                    Some(number) => self.add(id, BlobSet::Generation(Generation::new(number))),
                    None => self.0.entry(id).or_default().all = true,
                }
            }
            Kind::Unknown => self.0.entry(id).or_default().all = true,
            Kind::Link
            | Kind::User
            | Kind::UserName
            | Kind::Identity
            | Kind::Group
            | Kind::YearEnd
            | Kind::Comment
            | Kind::Notice
            | Kind::Outbox
            | Kind::Webhook
            | Kind::Lti
            | Kind::Launch
            | Kind::Grade
            | Kind::Position
            | Kind::History
            | Kind::Statistics
            | Kind::Attendance
            | Kind::Invitation
            | Kind::Token
            | Kind::Session
            | Kind::Channel
            | Kind::Handle
            | Kind::Like
            | Kind::Report
            | Kind::AccountRequest
            | Kind::Signature
            | Kind::WrongPasswords
            | Kind::Activity
            | Kind::Access
            | Kind::Site
            | Kind::Cluster
            | Kind::Worker
            | Kind::Collection
            | Kind::Entries
            | Kind::Instructions
            | Kind::Saved
            | Kind::Stream
            | Kind::BackupFile
            | Kind::BackupTask => {}
        }
    }

    fn add(&mut self, video: VideoId, set: BlobSet) {
        let id = if let BlobSet::Original(file) = set { file } else { video };
        self.0.entry(id).or_default().sets.insert(set);
    }

    fn contains(&self, id: VideoId, set: &BlobSet) -> bool {
        self.0.get(&id).is_some_and(|references| references.all || references.sets.contains(set))
    }

    /// Returns true if nothing refers to the blob, and it may be removed. A blob whose key has an unknown format
    /// belongs to something else and stays.
    pub(crate) fn is_orphan(&self, key: &BlobKey) -> bool {
        let Some((id, set)) = BlobSet::of(key) else { return false };
        // A recovery needs the uploaded files and the notes of a lost video, but not the tails of its upload.
        if !matches!(set, BlobSet::Generation(_) | BlobSet::Early(_)) && self.is_lost(id) {
            return set != BlobSet::Slices && key.is_of_upload() && VideoRecord::part_number(key).is_none();
        }
        !self.contains(id, &set)
    }

    /// Returns the id of the video if the blob is a part or a slice of an original that no record refers to.
    pub(crate) fn lost_original(&self, key: &BlobKey) -> Option<VideoId> {
        let (id, set) = BlobSet::of(key)?;
        ((set == BlobSet::Slices || VideoRecord::part_number(key).is_some()) && self.is_lost(id)).then_some(id)
    }

    /// Returns true if no record refers to the original. A deletion has a trash record until the original is gone.
    pub(crate) fn is_lost(&self, id: VideoId) -> bool {
        !self.contains(id, &BlobSet::Original(id))
    }
}

#[cfg(test)]
mod tests {

    use serde_json::{Value, json};

    use super::*;

    fn record(id: VideoId, fields: Value) -> String {
        serde_json::to_string(&triton_testkit::patched(
            &VideoRecord::uploading(id, None, "a.mp4", jiff::Timestamp::now()),
            fields,
        ))
        .unwrap()
    }

    fn is_orphan(references: &References, id: VideoId, rest: &str) -> bool {
        references.is_orphan(&format!("v/{id}/{rest}").parse().unwrap())
    }

    #[test]
    fn every_record_of_a_video_refers_to_its_generation() {
        let (id, mut references) = (VideoId::generate(), References::default());
        assert!(is_orphan(&references, id, "2/720p/seg-00001.m4s"));
        let published = json!({"generation": 1, "duration_ms": 1, "width": 2, "height": 2, "renditions": [],
            "poster": true, "storyboard": true, "new": true});
        let video = &record(id, json!({"v": 9, "generation": 2, "published": published}));
        references.add_record(&format!("video/{id}"), video);
        for kept in ["0/original-000000", "0/tail-000003", "1/720p/init.mp4", "2/poster.jpg"] {
            assert!(!is_orphan(&references, id, kept), "{kept}");
        }
        assert!(is_orphan(&references, id, "3/720p/init.mp4"));
        for record in ["plan/ID/3", "job/ID/4/chunk-1", "track/ID/5/000", "trash/ID/6"] {
            references.add_record(&record.replace("ID", &id.to_string()), "{}");
        }
        assert!((3..7).all(|generation| !is_orphan(&references, id, &format!("{generation}/a/b"))));
    }

    #[test]
    fn uploaded_files_of_an_unknown_video_stay() {
        let (id, mut references) = (VideoId::generate(), References::default());
        let part = VideoRecord::original_part(id, 0);
        for record in ["video/other", "job/ID/1/chunk-1"] {
            references.add_record(&record.replace("ID", &id.to_string()), "{}");
            for kept in ["0/original-000000", "0/live-1-000000", "0/captions/en-1.vtt", "0/posters/a"] {
                assert!(!is_orphan(&references, id, kept), "{kept} with {record}");
            }
            assert!(is_orphan(&references, id, "0/tail-000001") && is_orphan(&references, id, "2/poster.jpg"));
            assert_eq!(references.lost_original(&part), Some(id));
        }
        references.add_record(&format!("trash/{id}/0"), "{}");
        assert_eq!(references.lost_original(&part), None, "the janitor is about to delete it");
    }

    #[test]
    fn an_uploaded_caption_is_referred_to_by_its_name_alone() {
        let (id, mut references) = (VideoId::generate(), References::default());
        let blake3 = triton_api::BlobHash::of(b"");
        let caption = json!({"file": "en-1.vtt", "language": "en", "kind": "subtitles", "blake3": blake3, "new": true});
        let video = &record(id, json!({"generation": 1, "captions": [caption]}));
        references.add_record(&format!("video/{id}"), video);
        assert!(!is_orphan(&references, id, "0/captions/en-1.vtt") && !is_orphan(&references, id, "1/captions/0.vtt"));
        assert!(is_orphan(&references, id, "0/captions/en-2.vtt"), "its process died before it wrote the reference");
        references.add_record(&format!("trash/{id}/en-2.vtt"), "{}");
        assert!(!is_orphan(&references, id, "0/captions/en-2.vtt"), "the janitor is about to delete it");
        references.add_record(&format!("video/{id}"), r#"{"generation": 1, "captions": ["of another shape"]}"#);
        assert!(!is_orphan(&references, id, "0/captions/fr-1.vtt"));
    }

    #[test]
    fn only_the_current_poster_is_referenced() {
        let (id, mut references) = (VideoId::generate(), References::default());
        references.add_record(&format!("video/{id}"), &record(id, json!({"generation": 1, "chosen_poster": "b"})));
        assert!(!is_orphan(&references, id, "0/posters/b") && !is_orphan(&references, id, "1/poster.jpg"));
        assert!(is_orphan(&references, id, "0/posters/a"));
    }

    #[test]
    fn uploads_and_unknown_records_refer_to_all_blobs_of_their_video() {
        let (upload, strange, newer, mut references) =
            (VideoId::generate(), VideoId::generate(), VideoId::generate(), References::default());
        references.add_record(&format!("upload/{upload}"), "{}");
        references.add_record(&format!("video/{strange}"), r#"{"generation": "second"}"#);
        references.add_record(&format!("palette/{newer}/x"), "{}");
        assert!(!is_orphan(&references, upload, "0/tail-000001"));
        assert!(!is_orphan(&references, strange, "9/a/b") && !is_orphan(&references, newer, "9/a/b"));
    }

    #[test]
    fn blobs_with_unknown_key_formats_stay() {
        let references = References::default();
        for key in ["v/x/1/a", "v/test", "backup/today", "a"] {
            assert!(!references.is_orphan(&key.parse().unwrap()), "{key}");
        }
    }
}
