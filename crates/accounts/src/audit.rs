//! Writes changes to the audit log, and saves those that administrators look up.
//!
//! The record is committed before the answer is sent. It has ids, and the list of changes adds the current titles.

use std::str::FromStr;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use tracing::field::display;
use triton_api::{
    CollectionId, StreamId, UserId, VideoId,
    rest::{
        activity::{Activity, ActivityKind},
        site,
    },
};
use triton_metadata::journal::{CHANGE_OPS_MAX, Change, Expect, JournalError};
use triton_records::RecordKey;
use uuid::Uuid;

use crate::{Accounts, Identity};

/// The maximum number of saved changes.
pub(crate) const ACTIVITIES_MAX: u32 = 10_000;
/// The number of changes that are deleted at once to make room.
const SURPLUS: u32 = 100;
/// The number of characters that a saved change has of the names of groups.
const GROUPS_CHARS_MAX: usize = 600;
/// The longest time for which changes are saved.
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(90 * 24);

/// Marks the response to a change that only concerns the caller, or that the handler has logged itself. It gets no
/// other entry in the audit log.
#[derive(Debug, Clone, Copy)]
pub struct Unaudited;

/// Part of the response to a change whose path does not tell enough. The audit log then also has this text, such as the
/// new role of a person.
#[derive(Debug, Clone)]
pub struct AuditDetail {
    text: String,
    /// The exact name of the change, if the path suggests another one.
    event: Option<&'static str>,
}

impl AuditDetail {
    /// The name of an enum value in the API, or a text.
    pub fn new(value: &impl Serialize) -> Self {
        let value = serde_json::to_value(value).unwrap_or_default();
        Self { text: value.as_str().unwrap_or_default().to_owned(), event: None }
    }

    /// The groups that a person has joined and left, such as `+8a, -7a`. `None` if they are the same.
    pub(crate) fn of_groups(before: &[String], after: &[String]) -> Option<Self> {
        let joined = after.iter().filter(|group| !before.contains(group)).map(|group| format!("+{group}"));
        let left = before.iter().filter(|group| !after.contains(group)).map(|group| format!("-{group}"));
        let mut text = joined.chain(left).collect::<Vec<_>>().join(", ");
        if let Some((end, _)) = text.char_indices().nth(GROUPS_CHARS_MAX) {
            text.replace_range(end.., "…");
        }
        (!text.is_empty()).then_some(Self { text, event: Some("groups-changed") })
    }
}

/// A change that administrators look up, and that the path of its request does not tell.
#[derive(Debug, Clone)]
pub struct NotedChange {
    /// The nearest kind that released clients know.
    pub kind: ActivityKind,
    /// The exact name; see [`Activity::event`].
    pub event: Option<&'static str>,
    pub video: Option<VideoId>,
    pub collection: Option<CollectionId>,
    pub stream: Option<StreamId>,
    pub person: Option<UserId>,
    pub detail: Option<AuditDetail>,
}

impl NotedChange {
    /// A change of who can watch or manage something.
    pub fn of_access(event: &'static str) -> Self {
        let kind = ActivityKind::AudienceChanged;
        Self { kind, event: Some(event), video: None, collection: None, stream: None, person: None, detail: None }
    }

    /// A change of a person or a group.
    pub(crate) fn of_people(event: &'static str, person: Option<UserId>, detail: Option<AuditDetail>) -> Self {
        Self { kind: ActivityKind::PersonChanged, person, detail, ..Self::of_access(event) }
    }

    /// A change of a person's groups; see [`AuditDetail::of_groups`].
    pub(crate) fn of_groups(person: UserId, detail: AuditDetail) -> Self {
        Self::of_people("groups-changed", Some(person), Some(detail))
    }

    fn into_activity(self, who: &Identity, now: Timestamp) -> Activity {
        Activity {
            // Later ids are smaller, so the newest change has the first key.
            id: format!("{:032x}", !Uuid::now_v7().as_u128()),
            at: now,
            kind: self.kind,
            event: self.event.map(str::to_owned),
            who: who.log_name().to_owned(),
            who_id: who.user_id(),
            person_id: self.person,
            video_id: self.video,
            collection_id: self.collection,
            stream_id: self.stream,
            subject: None,
            detail: self.detail.map(|detail| detail.text),
        }
    }
}

/// The record of a change. It has no titles and no more names than the audit log, because they would outlive the videos
/// and people.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct ActivityRecord {
    /// The version of this shape.
    pub(crate) v: u32,
    /// The time at which it is deleted.
    pub(crate) expires_at: Timestamp,
    /// True for a change of the site's settings. Its kind is unknown, so older versions leave it out of their lists.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_of_site: bool,
    #[serde(flatten)]
    pub(crate) activity: Activity,
}

impl Accounts {
    /// Writes a change to the audit log. Also saves it if administrators look up changes of this kind. These are rare,
    /// so the second commit does not slow down uploads or viewers.
    ///
    /// `path` has no secrets, and `created` is the path of what was created.
    pub async fn audit(
        &self,
        who: &Identity,
        method: &str,
        path: &str,
        created: Option<&str>,
        detail: Option<&AuditDetail>,
    ) {
        let text = detail.map(|detail| detail.text.as_str());
        let event = detail.and_then(|detail| detail.event);
        // The surrounding span has the request id.
        tracing::info!(target: "audit", who = who.log_name(), method, path, created, detail = text, "change");
        // Without a detail, all settings have kept their values.
        let is_of_site = matches!(path, site::route::SITE | site::route::LOGO) && detail.is_some();
        let kind = if is_of_site {
            Some(ActivityKind::Unknown)
        } else {
            kind_of(method, path, detail.is_some() && event.is_none())
        };
        let Some(kind) = kind else { return };
        let subject = created.unwrap_or(path);
        let (person, video) = (id_after("/api/v1/users/", subject), id_after("/api/v1/videos/", subject));
        let change =
            NotedChange { kind, event, video, collection: None, stream: None, person, detail: detail.cloned() };
        self.save_or_warn(&[change.into_activity(who, self.now())], is_of_site).await;
    }

    /// Writes changes to the audit log, and saves them for administrators.
    pub async fn note(&self, who: &Identity, changes: Vec<NotedChange>) {
        let activities: Vec<Activity> =
            changes.into_iter().map(|change| change.into_activity(who, self.now())).collect();
        for Activity { who, event, video_id, collection_id, stream_id, person_id, detail, .. } in &activities {
            let (video, collection) = (video_id.map(display), collection_id.map(display));
            let (stream, person) = (stream_id.map(display), person_id.map(display));
            tracing::info!(target: "audit", who, event, video, collection, stream, person, detail, "change");
        }
        for batch in activities.chunks(CHANGE_OPS_MAX - SURPLUS as usize) {
            self.save_or_warn(batch, false).await;
        }
    }

    async fn save_or_warn(&self, activities: &[Activity], is_of_site: bool) {
        if let Err(error) = self.save(activities, is_of_site).await {
            tracing::warn!(%error, "the list of changes may lack this one, which is in the audit log");
        }
    }

    async fn save(&self, activities: &[Activity], is_of_site: bool) -> Result<(), JournalError> {
        let mut change = Change::new();
        for activity in activities.iter().cloned() {
            let key = RecordKey::activity(&activity.id);
            let record = ActivityRecord { v: 1, expires_at: activity.at + KEPT_FOR, is_of_site, activity };
            change = change.put(key, Expect::Absent, &record)?;
        }
        let surplus = self.store().surplus_activities(ACTIVITIES_MAX, SURPLUS).await;
        let surplus = surplus.map_err(JournalError::Unavailable)?;
        let delete = |change: Change, key| change.delete(key, Expect::Anything);
        self.unfenced_journal().commit(surplus.into_iter().fold(change, delete)).await.map(drop)
    }
}

/// The kind of a request's change, or `None` if it only appears in the log.
fn kind_of(method: &str, path: &str, has_detail: bool) -> Option<ActivityKind> {
    let parts: Vec<&str> = path.split('/').skip(3).collect();
    Some(match (method, parts.as_slice()) {
        ("POST", ["invitations"]) => ActivityKind::InvitationCreated,
        ("POST", ["invitations", _]) => ActivityKind::InvitationAccepted,
        ("POST", ["users"]) => ActivityKind::PersonAdded,
        ("PATCH", ["users", _]) if has_detail => ActivityKind::RoleChanged,
        ("PATCH", ["users", _]) | ("POST", ["users", _, "identity"]) => ActivityKind::PersonChanged,
        ("DELETE", ["users", _]) => ActivityKind::PersonRemoved,
        ("POST", ["tokens"]) => ActivityKind::TokenCreated,
        ("DELETE", ["videos", _]) => ActivityKind::VideoDeleted,
        ("POST", ["videos", _, "restore"]) => ActivityKind::VideoRestored,
        ("POST", ["videos", _, "links"] | ["videos", _, "links", _, "restore"]) => ActivityKind::LinkCreated,
        _ => return None,
    })
}

/// The id that follows `folder` in a path.
fn id_after<T: FromStr>(folder: &str, path: &str) -> Option<T> {
    path.strip_prefix(folder)?.split('/').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde::de::IgnoredAny;
    use serde_json::json;
    use triton_api::rest::cluster::Worker;
    use triton_metadata::{
        journal::{Journal as _, SqliteJournal},
        membership::Membership,
        store::{Durability, Store},
    };

    use super::*;
    use crate::AccountsConfig;

    #[tokio::test]
    async fn many_changes_of_one_person_displace_only_their_own() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = Arc::new(SqliteJournal::new(store.clone()));
        let [anna, ben] = [(); 2].map(|()| UserId::generate());
        let mut keys: Vec<RecordKey> =
            (0..=ACTIVITIES_MAX).map(|place| RecordKey::activity(&format!("{place:05}"))).collect();
        let (_, oldest) = keys.split_at(keys.len() - 2);
        let put = |change: Change, key: &RecordKey| {
            let who = if oldest.contains(key) { anna } else { ben };
            change.put(key.clone(), Expect::Absent, &json!({"who_id": who})).unwrap()
        };
        for keys in keys[1..].chunks(100) {
            journal.commit(keys.iter().fold(Change::new(), put)).await.unwrap();
        }
        let now = Timestamp::now();
        let worker = Worker { started_at: now, knows_accounts: true, ..Worker::default() };
        let config =
            AccountsConfig { secret: None, public_url: None, provider: None, local_address: None, sends_mail: false };
        let accounts = Accounts::new(store.clone(), journal, Membership::alone(worker), config);
        let newest = Activity {
            id: "00000".to_owned(),
            at: now,
            kind: ActivityKind::TokenCreated,
            who: "ben".to_owned(),
            who_id: Some(ben),
            person_id: None,
            video_id: None,
            event: None,
            collection_id: None,
            stream_id: None,
            subject: None,
            detail: None,
        };
        accounts.save(&[newest], false).await.unwrap();

        let oldest_of_ben = keys.len() - 2 - SURPLUS as usize..keys.len() - 2;
        keys.drain(oldest_of_ben);
        let kept = store.list::<IgnoredAny>("activity/", u32::MAX).await.unwrap();
        assert_eq!(kept.into_iter().map(|(key, _)| key).collect::<Vec<_>>(), keys);
    }
}
