//! Collects the data of a person, as [`RecordKind::personal_data`] declares it.
//!
//! The export has what the person wrote. Everything else appears only as the API shows it to them, whoever asks for the export.

use std::{collections::BTreeMap, str::FromStr, sync::Arc};

use jiff::Timestamp;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use triton_accounts::{Action, Identity, Person, may_collection, records::UserRecord};
use triton_api::{
    CollectionId, RecordKind, UserId,
    personal_data::{Extract, PersonalData},
    rest::account::Scope,
};
use triton_http::ApiError;
use triton_metadata::store::{StoreError, Stored};
use triton_records::{CollectionRecord, LikeRecord, RecordKey};

use crate::{
    library::{
        access::{loan_view::shown_id, visible_video},
        channels,
        videos::watch_positions,
    },
    teaching::{
        Teaching, comments,
        statistics::{attendance, grades::GradeRecord, watched},
    },
};

/// The number of records that are in memory at once.
const RECORDS_PER_READ: u32 = 200;

type Item = Map<String, Value>;

/// The names and contents of the JSON files about a person. Each has a list, and empty ones are left out.
pub(crate) async fn documents(
    app: &Teaching,
    user: UserRecord,
    with_history: bool,
) -> Result<Vec<(String, Vec<u8>)>, ApiError> {
    let id = user.id;
    let address = user.email.clone();
    let mut export = Export { app, id, person: identity_of(user), files: BTreeMap::new() };
    let mut wants_history = with_history;
    for &kind in RecordKind::KNOWN {
        match kind.personal_data() {
            PersonalData::Extracts(extracts) => export.add_records(kind, extracts).await?,
            PersonalData::OfAddress => export.add_account_request(address.as_deref()).await?,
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

/// A disabled person has no session, but still gets their data.
pub(crate) fn identity_of(user: UserRecord) -> Identity {
    let credential = RecordKey::user(user.id);
    Identity::Person(Arc::new(Person::new(user, Scope::ALL.to_vec(), credential)))
}

struct Export<'a> {
    app: &'a Teaching,
    id: UserId,
    person: Identity,
    /// The items of each file, as text.
    files: BTreeMap<&'static str, String>,
}

impl Export<'_> {
    async fn add_records(&mut self, kind: RecordKind, extracts: &[Extract]) -> Result<(), StoreError> {
        let mut waiting =
            if kind == RecordKind::Like { self.app.reports.waiting_likes(self.id) } else { BTreeMap::new() };
        let mut after = None;
        loop {
            let mut records = self.app.store.records_naming(kind, self.id, after.as_ref(), RECORDS_PER_READ).await?;
            for (key, record) in &mut records {
                if let Some(like) = waiting.remove(key)
                    && LikeRecord::deserialize(&*record).is_ok_and(|stored| stored.at < like.at)
                {
                    *record = json!(like);
                }
                complete_hand_in(record);
                self.count_broadcasts(kind, record).await?;
                self.add_record(extracts, key, record).await?;
            }
            let Some((last, _)) = records.into_iter().next_back() else { break };
            after = Some(last);
        }
        for (key, like) in waiting {
            self.add_record(extracts, &key, &json!(like)).await?;
        }
        Ok(())
    }

    async fn add_record(&mut self, extracts: &[Extract], key: &RecordKey, record: &Value) -> Result<(), StoreError> {
        for extract in extracts {
            let mut found = items(extract, key, record, &self.id.to_string());
            if extract.is_foreign_thread && !found.is_empty() {
                found = self.thread(extract, key, record).await?;
            }
            for item in found {
                self.add(extract.file, item).await?;
            }
        }
        Ok(())
    }

    /// Adds the broadcasts that have ended to the shares in a record.
    async fn count_broadcasts(&self, kind: RecordKind, record: &mut Value) -> Result<(), StoreError> {
        if kind == RecordKind::Attendance
            && let Ok(stored) = Deserialize::deserialize(&*record)
        {
            *record = json!(attendance::settled(&self.app.store, stored).await?);
        } else if kind == RecordKind::Grade
            && let Ok(mut grade) = GradeRecord::deserialize(&*record)
        {
            grade.settle(&self.app.store).await?;
            *record = json!(grade);
        }
        Ok(())
    }

    /// The comments of others in the thread that this record begins.
    async fn thread(&self, extract: &Extract, key: &RecordKey, first: &Value) -> Result<Vec<Item>, StoreError> {
        let id = key.as_str().rsplit('/').next().and_then(|id| id.parse().ok());
        let video = first["video_id"].as_str().and_then(|id| id.parse().ok());
        let Some((id, video)) = id.zip(video) else { return Ok(Vec::new()) };
        let thread = unless_newer(comments::readable_thread(self.app, &self.person, video, id).await)?;
        let of_others = thread.iter().filter(|comment| comment.author != self.id);
        Ok(of_others.map(|comment| item(extract, key, &json!(comment))).collect())
    }

    async fn add_account_request(&mut self, address: Option<&str>) -> Result<(), StoreError> {
        let Some(address) = address else { return Ok(()) };
        match json!(self.app.accounts.account_request_of(address).await?) {
            Value::Object(request) => self.add("account-request", request).await,
            _ => Ok(()),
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
        let collection = match id_in(&item, "collection_id") {
            Some(id) => self.show_collection(id, &mut item).await?,
            None => None,
        };
        let title = match id_in(&item, "video_id") {
            _ if item.contains_key("title") => None,
            Some(id) => unless_newer(visible_video(self.app, &self.person, id).await)?.map(|video| video.title),
            None => collection.map(|collection| collection.title),
        };
        if let Some(owner) = id_in(&item, "channel") {
            // A follower knows the channel, but not the account behind it.
            let Some(channel) = channels::name_of(self.app, Some(owner)).await? else { return Ok(()) };
            item.insert("channel".to_owned(), channel.handle.into());
        }
        item.extend(title.map(|title| ("title".to_owned(), title.into())));
        let text = self.files.entry(file).or_default();
        if !text.is_empty() {
            text.push_str(",\n");
        }
        let pretty = format!("{:#}", Value::Object(item));
        text.push_str(&pretty);
        Ok(())
    }

    /// Hides the id of a collection where the API does. Returns the collection if the person may see it.
    async fn show_collection(&self, id: CollectionId, item: &mut Item) -> Result<Option<CollectionRecord>, StoreError> {
        let Some(Stored { value: collection, .. }) = unless_newer(self.app.store.collection(id).await)? else {
            return Ok(None);
        };
        let shown = shown_id(&self.person, &collection, self.app.now());
        item.insert("collection_id".to_owned(), json!(shown));
        Ok((shown == id && may_collection(&self.person, Action::Watch, &collection, self.app.now()))
            .then_some(collection))
    }
}

fn id_in<T: FromStr>(item: &Item, field: &str) -> Option<T> {
    item.get(field)?.as_str()?.parse().ok()
}

/// Finds nothing in a record that a newer version has written.
fn unless_newer<T: Default>(result: Result<T, StoreError>) -> Result<T, StoreError> {
    match result {
        Err(StoreError::Decode { .. }) => Ok(T::default()),
        result => result,
    }
}

/// Earlier releases did not store the name of the sender's file in a hand-in. The video has it until its file is replaced.
fn complete_hand_in(record: &mut Value) {
    let file_name = at(record, "original/file_name").filter(|_| at(record, "original/upload").is_none()).cloned();
    if let Some(Value::Object(hand_in)) = record.get_mut("hand_in")
        && let Some(file_name) = file_name
    {
        hand_in.entry("file_name").or_insert(file_name);
    }
}

/// The items that an extract takes from a record.
fn items(extract: &Extract, key: &RecordKey, record: &Value, person: &str) -> Vec<Item> {
    let parts = match extract.each_of {
        Some(list) => at(record, list).and_then(Value::as_array).map_or_default(Vec::as_slice),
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
    parts.iter().filter(is_about_person).map(|part| item(extract, key, part)).collect()
}

fn item(extract: &Extract, key: &RecordKey, part: &Value) -> Item {
    let fields = extract.fields.iter().filter_map(|path| Some(readable(key.kind(), path, at(part, path)?)));
    subject(key).into_iter().chain(fields).collect()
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
            let percent = |parts: &Value| json!(parts.as_u64().map(watched::percent));
            let percents: Item = videos.iter().map(|(video, parts)| (video.clone(), percent(parts))).collect();
            ("percent_watched".to_owned(), percents.into())
        }
        (RecordKind::Attendance, "finished", Value::Object(videos)) => {
            let time = |second: &Value| json!(second.as_i64().and_then(|second| Timestamp::from_second(second).ok()));
            let times: Item = videos.iter().map(|(video, second)| (video.clone(), time(second))).collect();
            ("finished_at".to_owned(), times.into())
        }
        (RecordKind::Video, "hand_in/file_name", _) => ("original_file_name".to_owned(), value.clone()),
        (RecordKind::Saved, "shortcuts", _) => ("videos".to_owned(), value.clone()),
        _ => (path.replace('/', "_"), value.clone()),
    }
}
