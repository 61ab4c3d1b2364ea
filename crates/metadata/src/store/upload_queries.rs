//! Counts of resumable uploads.

use sqlx::Row as _;
use triton_api::{UserId, VideoId};
use triton_records::RecordKey;

use super::{During as _, Store, StoreError};

/// Resumable uploads that have not become videos.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnfinishedUploads {
    /// The number for all clients.
    pub all: u64,
    /// The number for one person, or for one client without an account.
    pub own: u64,
}

impl Store {
    /// The announced size of all unfinished uploads of one person except `upload`, in bytes. An upload whose length is
    /// not known yet counts with the bytes that have arrived. Once its video has a size, only the video counts. Partial
    /// uploads that are being joined count as one.
    pub async fn uploading_bytes_of(&self, owner: UserId, upload: Option<VideoId>) -> Result<u64, StoreError> {
        let query = "SELECT ifnull(sum(iif(value ->> 'is_length_deferred', value ->> 'offset_bytes', value ->> 'len_bytes')), 0)
                     FROM records WHERE key >= 'upload/' AND key < 'upload0' AND value ->> 'owner' = ? AND key IS NOT ?
                       AND value ->> 'state' = 'open'
                       AND value ->> 'id' NOT IN (SELECT piece.value FROM records, json_each(records.value, '$.pieces') AS piece
                                                  WHERE records.key >= 'upload/' AND records.key < 'upload0')
                       AND NOT EXISTS (SELECT 1 FROM videos WHERE id = value ->> 'id' AND original_bytes > 0)";
        let upload = upload.map(|id| RecordKey::upload(id).as_str().to_owned());
        let query = sqlx::query(query).bind(owner.to_string()).bind(upload);
        let row = query.fetch_one(&self.readers).await.during("adding up uploads")?;
        Ok(row.get::<i64, _>(0).unsigned_abs())
    }

    /// Counts all unfinished uploads, and those of the owner. People at the same address do not share a limit, so the
    /// client only matters for uploads without an owner.
    pub async fn unfinished_uploads(
        &self,
        client: &str,
        owner: Option<UserId>,
    ) -> Result<UnfinishedUploads, StoreError> {
        let query =
            "SELECT count(*), count(*) FILTER (WHERE value ->> 'owner' IS ?1 AND (?1 IS NOT NULL OR value ->> 'client' = ?2))
                     FROM records WHERE key >= 'upload/' AND key < 'upload0' AND value ->> 'state' <> 'finished'";
        let query = sqlx::query(query).bind(owner.map(|owner| owner.to_string())).bind(client);
        let row = query.fetch_one(&self.readers).await.during("counting uploads")?;
        let count = |column| row.get::<i64, usize>(column).unsigned_abs();
        Ok(UnfinishedUploads { all: count(0), own: count(1) })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{
        journal::{Change, Expect, Journal as _, SqliteJournal},
        store::Durability,
    };

    #[tokio::test]
    async fn each_upload_of_a_person_counts_once() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = SqliteJournal::new(store.clone());
        let (owner, time) = (UserId::generate(), "2026-01-02T03:04:05Z");
        let [known, unknown, queued, piece, joined] = [(); 5].map(|()| VideoId::generate());
        for (id, is_deferred, video_bytes) in
            [(known, false, 0), (unknown, true, 0), (queued, false, 100), (piece, false, 0), (joined, false, 0)]
        {
            let (kind, pieces) = if id == joined { ("final", &[piece][..]) } else { ("single", &[][..]) };
            let upload = json!({"v": 1, "id": id, "kind": kind, "pieces": pieces, "state": "open", "len_bytes": 100, "offset_bytes": 30,
                "is_length_deferred": is_deferred, "token": 1, "owner": owner, "touched_at": time, "expires_at": time});
            let video = json!({"v": 1, "id": id, "title": "t", "description": "", "visibility": "public",
                "state": "uploading", "created_at": time, "generation": 0,
                "original": {"len_bytes": video_bytes, "file_name": "f"}, "access": {"owner": owner}});
            let change = Change::new().put(RecordKey::upload(id), Expect::Absent, &upload).unwrap();
            journal.commit(change.put_imported(RecordKey::video(id), Expect::Absent, &video).unwrap()).await.unwrap();
        }
        assert_eq!(store.used_bytes_of(owner).await.unwrap(), 100);
        assert_eq!(store.uploading_bytes_of(owner, None).await.unwrap(), 230);
        assert_eq!(store.uploading_bytes_of(owner, Some(known)).await.unwrap(), 130);
        assert_eq!(store.uploading_bytes_of(UserId::generate(), None).await.unwrap(), 0);
    }

    #[tokio::test]
    async fn unfinished_uploads_of_one_person_do_not_count_for_others_at_the_same_address() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = SqliteJournal::new(store.clone());
        let (busy, other, time) = (UserId::generate(), UserId::generate(), "2026-01-02T03:04:05Z");
        for (client, owner) in [("school", Some(busy)), ("school", Some(busy)), ("home", Some(busy)), ("school", None)]
        {
            let id = VideoId::generate();
            let upload = json!({"v": 1, "id": id, "kind": "single", "state": "open", "len_bytes": 100, "offset_bytes": 0,
                "token": 1, "client": client, "owner": owner, "touched_at": time, "expires_at": time});
            journal.commit(Change::new().put(RecordKey::upload(id), Expect::Absent, &upload).unwrap()).await.unwrap();
        }
        for (client, owner, own) in
            [("school", Some(busy), 3), ("school", Some(other), 0), ("school", None, 1), ("home", None, 0)]
        {
            let expected = UnfinishedUploads { all: 4, own };
            assert_eq!(store.unfinished_uploads(client, owner).await.unwrap(), expected, "{client} {owner:?}");
        }
    }
}
