//! Moves and deletes the records that name a person, as [`RecordKind::personal_data`] declares them.

use serde_json::Value;
use triton_api::{RecordKind, UserId, personal_data::Extract};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{CollectionRecord, RecordKey, VideoRecord};

use crate::Accounts;

/// The number of records that are read or deleted at once.
const BATCH_RECORDS: u32 = 100;

impl Accounts {
    /// Lets every field that names one account name the other. It edits JSON, which keeps the fields of newer versions.
    pub async fn move_person_fields(&self, from: UserId, to: UserId) -> Result<(), ApiError> {
        for &kind in RecordKind::KNOWN.iter().filter(|kind| kind.person_fields().next().is_some()) {
            let mut after = None;
            loop {
                let records = self.store().records_naming(kind, from, after.as_ref(), BATCH_RECORDS).await?;
                for (key, _) in &records {
                    decide(self.journal(), || self.move_in(key, from, to)).await?;
                }
                let Some((last, _)) = records.into_iter().next_back() else { break };
                after = Some(last);
            }
        }
        Ok(())
    }

    /// Deletes all records that go with a person, except the account itself.
    pub(crate) async fn delete_records_of(&self, id: UserId) -> Result<(), ApiError> {
        for &kind in RecordKind::KNOWN.iter().filter(|kind| kind.goes_with_person() && **kind != RecordKind::User) {
            for keys in self.store().records_of(kind, id).await?.chunks(BATCH_RECORDS as usize) {
                let change =
                    keys.iter().fold(Change::new(), |change, key| change.delete(key.clone(), Expect::Anything));
                self.journal().commit(change).await?;
            }
        }
        Ok(())
    }

    async fn move_in(&self, key: &RecordKey, from: UserId, to: UserId) -> Result<((), Option<Change>), ApiError> {
        let Some(Stored { value: before, revision }) = self.store().get::<Value>(key).await? else {
            return Ok(((), None));
        };
        let mut record = before.clone();
        for extract in key.kind().person_fields() {
            replace(&mut record, extract, &from.to_string(), &to.to_string());
        }
        if record == before {
            return Ok(((), None));
        }
        // The person loses nothing, so the moved record also stands for the old one.
        let change = match key.kind() {
            RecordKind::Video => {
                let mut video: VideoRecord = serde_json::from_value(record).map_err(ApiError::internal)?;
                let moved = Stored { value: video.clone(), revision };
                Change::new().put_video(self.store(), &moved, &mut video).await?
            }
            RecordKind::Collection => {
                let mut collection: CollectionRecord = serde_json::from_value(record).map_err(ApiError::internal)?;
                let moved = Stored { value: collection.clone(), revision };
                Change::new().put_collection(self.store(), self.journal(), &moved, &mut collection).await?
            }
            _ => Change::new().put(key.clone(), Expect::At(revision), &record)?,
        };
        Ok(((), Some(change)))
    }
}

fn replace(record: &mut Value, extract: &Extract, from: &str, to: &str) {
    let parts = match extract.each_of {
        Some(list) => at(record, list).and_then(Value::as_array_mut).map_or_default(Vec::as_mut_slice),
        None => std::slice::from_mut(record),
    };
    for field in parts.iter_mut().filter_map(|part| at(part, extract.person?)) {
        match field {
            Value::Array(ids) if ids.iter().any(|id| id == from) => {
                ids.retain(|id| id != from && id != to);
                ids.push(to.into());
            }
            Value::String(id) if id == from => to.clone_into(id),
            _ => {}
        }
    }
}

fn at<'a>(value: &'a mut Value, path: &str) -> Option<&'a mut Value> {
    value.pointer_mut(&format!("/{path}"))
}
