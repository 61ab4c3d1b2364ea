//! Collects the data of a person, as [`RecordKind::personal_data`] declares it.

use std::{collections::BTreeMap, sync::Arc};

use jiff::Timestamp;
use serde_json::{Map, Value, json};
use triton_accounts::{Action, Identity, Person, may_collection, records::UserRecord};
use triton_api::{
    CollectionId, RecordKind, UserId, VideoId,
    personal_data::{Extract, PersonalData},
    rest::account::Scope,
};
use triton_http::ApiError;
use triton_metadata::{journal::RecordKey, store::StoreError};

use crate::{
    app::App,
    library::{access::visible_video, videos::watch_positions},
    teaching::statistics::attendance,
};

/// The number of records that are in memory at once.
const RECORDS_PER_READ: u32 = 200;

type Item = Map<String, Value>;

/// The names and contents of the JSON files about a person. Each has a list, and empty ones are left out.
pub(crate) async fn documents(
    app: &App,
    user: UserRecord,
    with_history: bool,
) -> Result<Vec<(String, Vec<u8>)>, ApiError> {
    let id = user.id;
    let person = Identity::Person(Arc::new(Person::new(user, Scope::ALL.to_vec(), RecordKey::user(id))));
    let mut export = Export { app, id, person, files: BTreeMap::new() };
    let mut wants_history = with_history;
    for &kind in RecordKind::KNOWN {
        match kind.personal_data() {
            PersonalData::Extracts(extracts) => export.add_records(kind, extracts).await?,
            // Several kinds make up one history.
            PersonalData::WatchHistory if wants_history => {
                export.add_history().await?;
                wants_history = false;
            }
            PersonalData::WatchHistory | PersonalData::Internal | PersonalData::None => {}
        }
    }
    let finish = |(name, items): (&str, String)| (format!("{name}.json"), format!("[\n{items}\n]\n").into_bytes());
    Ok(export.files.into_iter().map(finish).collect())
}

struct Export<'a> {
    app: &'a App,
    id: UserId,
    /// Decides which titles the export has, also if an administrator asks for it.
    person: Identity,
    /// The items of each file, as text.
    files: BTreeMap<&'static str, String>,
}

impl Export<'_> {
    async fn add_records(&mut self, kind: RecordKind, extracts: &[Extract]) -> Result<(), StoreError> {
        let (person, mut after) = (self.id.to_string(), None);
        loop {
            let records = self.app.store.records_naming(kind, self.id, after.as_ref(), RECORDS_PER_READ).await?;
            for (key, record) in &records {
                for extract in extracts {
                    for item in items(extract, key, record, &person) {
                        self.add(extract.file, item).await?;
                    }
                }
            }
            let Some((last, _)) = records.into_iter().next_back() else { return Ok(()) };
            after = Some(last);
        }
    }

    async fn add_history(&mut self) -> Result<(), StoreError> {
        for (video, position) in watch_positions::positions(&self.app.store, self.id).await? {
            let fields = [
                ("video_id", json!(video)),
                ("position_ms", json!(position.position_ms)),
                ("watched_at", json!(position.watched_at)),
            ];
            let item: Item = fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
            self.add("watch-history", item).await?;
        }
        Ok(())
    }

    async fn add(&mut self, file: &'static str, mut item: Item) -> Result<(), StoreError> {
        if !item.contains_key("title")
            && let Some(title) = self.title_for(&item).await?
        {
            item.insert("title".to_owned(), title.into());
        }
        let text = self.files.entry(file).or_default();
        if !text.is_empty() {
            text.push_str(",\n");
        }
        let pretty = format!("{:#}", Value::Object(item));
        text.push_str(&pretty);
        Ok(())
    }

    /// The title of the video or the collection that an item is about, if the person may see it.
    async fn title_for(&self, item: &Item) -> Result<Option<String>, StoreError> {
        let text = |field: &str| item.get(field).and_then(Value::as_str);
        let title = if let Some(id) = text("video_id").and_then(|id| id.parse::<VideoId>().ok()) {
            visible_video(self.app, &self.person, id).await.map(|video| video.map(|video| video.title))
        } else if let Some(id) = text("collection_id").and_then(|id| id.parse::<CollectionId>().ok()) {
            self.app.store.collection(id).await.map(|found| {
                found.filter(|one| may_collection(&self.person, Action::Watch, &one.value)).map(|one| one.value.title)
            })
        } else {
            Ok(None)
        };
        match title {
            // A newer version has written the record.
            Err(StoreError::Decode { .. }) => Ok(None),
            title => title,
        }
    }
}

/// The items that an extract takes from a record.
fn items(extract: &Extract, key: &RecordKey, record: &Value, person: &str) -> Vec<Item> {
    let parts = match extract.each_of {
        Some(list) => at(record, list).and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default(),
        None => std::slice::from_ref(record),
    };
    let is_about_person = |part: &&Value| {
        let is_named = match extract.person.map(|path| at(part, path)) {
            None => key.as_str().split('/').any(|name| name == person),
            Some(Some(Value::Array(ids))) => ids.iter().any(|id| id.as_str() == Some(person)),
            Some(id) => id.and_then(Value::as_str) == Some(person),
        };
        is_named && extract.unless.and_then(|path| at(part, path)).is_none()
    };
    let item = |part: &Value| {
        let fields = extract.fields.iter().filter_map(|path| Some(readable(key.kind(), path, at(part, path)?)));
        subject(key).into_iter().chain(fields).collect::<Item>()
    };
    parts.iter().filter(is_about_person).map(item).collect()
}

fn at<'a>(value: &'a Value, path: &str) -> Option<&'a Value> {
    path.split('/').try_fold(value, |value, name| value.get(name)).filter(|value| !value.is_null())
}

/// The id of the video, collection or stream in a key. Other keys may contain hashes.
fn subject(key: &RecordKey) -> Option<(String, Value)> {
    let field = match key.kind() {
        RecordKind::Video | RecordKind::Upload => "video_id",
        RecordKind::Collection | RecordKind::Attendance => "collection_id",
        RecordKind::Stream => "stream_id",
        _ => return None,
    };
    Some((field.to_owned(), key.as_str().split('/').nth(1)?.into()))
}

/// The name and the value of a field in the export.
fn readable(kind: RecordKind, path: &str, value: &Value) -> (String, Value) {
    match (kind, path, value) {
        (RecordKind::Attendance, "parts", Value::Object(videos)) => {
            let percent = |parts: &Value| json!(parts.as_u64().map(attendance::percent));
            let percents: Item = videos.iter().map(|(video, parts)| (video.clone(), percent(parts))).collect();
            ("percent_watched".to_owned(), percents.into())
        }
        (RecordKind::Attendance, "finished", Value::Object(videos)) => {
            let time = |second: &Value| json!(second.as_i64().and_then(|second| Timestamp::from_second(second).ok()));
            let times: Item = videos.iter().map(|(video, second)| (video.clone(), time(second))).collect();
            ("finished_at".to_owned(), times.into())
        }
        (RecordKind::Saved, "shortcuts", _) => ("videos".to_owned(), value.clone()),
        _ => (path.replace('/', "_"), value.clone()),
    }
}
