//! Turns a verified launch into a collection, an account and a session.
//!
//! A whole class can launch at once. Only the first launch writes a record that all of them share.

use http::HeaderMap;
use jiff::{SignedDuration, Timestamp};
use serde::de::IgnoredAny;
use serde_json::json;
use triton_api::{
    CollectionId, UserId,
    rest::{account::Role, lti::LAUNCH_TOKEN_PREFIX, video::TITLE_CHARS_MAX},
};
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::{CollectionRecord, CourseRecord, Enrolment, RecordKey, Title};

use super::{Launch, LaunchMessage, LaunchState, PlatformIdentity, Refusal, message::is_name, sessions};
use crate::{
    Accounts,
    people::{names::usable_name, users},
    records::{NameRecord, SessionKind, SessionRecord, UserRecord},
    secrets,
};

/// A used nonce is kept this much longer than its state, because the clocks of web services differ.
const NONCE_MARGIN: SignedDuration = SignedDuration::from_mins(10);

impl Accounts {
    /// Begins the session of a launch, once. Returns its token, its person and the launch.
    pub async fn admit(
        &self,
        state: &LaunchState,
        message: &LaunchMessage,
        request: &HeaderMap,
    ) -> Result<(String, UserId, Launch), Refusal> {
        let collection = decide(self.journal(), || self.course_of(state, message)).await?;
        let (token, user) = decide(self.journal(), || async {
            self.check_unused(state).await?;
            let used = json!({"v": 1, "expires_at": state.expires_at + NONCE_MARGIN});
            let change = Change::new().put(RecordKey::used_nonce(&state.nonce), Expect::Absent, &used)?;
            let (user, change) = self.with_member(change, message, collection).await?;
            let launch = Some(message.launch(collection));
            let session =
                SessionRecord { launch, ..SessionRecord::new(user.id, SessionKind::Launch, request, self.now()) };
            let secret = secrets::generate_with_time();
            let change = self.with_session(change, &sessions::hash(&secret), &session).await?;
            Ok::<_, Refusal>(((format!("{LAUNCH_TOKEN_PREFIX}{}{secret}", user.id), user), Some(change)))
        })
        .await?;
        // The course is left out, because the log must not tell who has watched what.
        tracing::info!(target: "audit", who = user.name, platform = %state.platform, "signed in with a learning platform");
        Ok((token, user.id, message.launch(collection)))
    }

    async fn check_unused(&self, state: &LaunchState) -> Result<(), Refusal> {
        match self.store().get::<IgnoredAny>(&RecordKey::used_nonce(&state.nonce)).await? {
            Some(_) => {
                Err(Refusal::new("replayed", "This launch was used already. Open the link in the course again."))
            }
            None => Ok(()),
        }
    }

    /// A deleted collection is replaced by one with a new id, because videos and people may still name the old one.
    async fn course_of(
        &self,
        state: &LaunchState,
        message: &LaunchMessage,
    ) -> Result<(CollectionId, Option<Change>), Refusal> {
        self.check_unused(state).await?;
        let key = message.course.key();
        let stored = self.store().get::<CourseRecord>(&key).await?;
        let found = match &stored {
            Some(course) => self.store().collection(course.value.collection).await?,
            None => None,
        };
        let title = title_of(message);
        let before = stored.as_ref().map(|stored| &stored.value);
        let mut collection =
            found.as_ref().map_or_else(|| new_collection(title.clone(), self.now()), |found| found.value.clone());
        collection.course.get_or_insert_with(|| message.course.clone());
        let mut course = before.cloned().unwrap_or_else(|| CourseRecord::new(collection.id, self.now()));
        course.collection = collection.id;
        course.members_url = message.members_url.clone().or(course.members_url);
        if let Some(title) = title {
            if course.title.as_ref() == Some(&collection.title) {
                collection.title.clone_from(&title);
            }
            course.title = Some(title);
        }
        let launch = message.launch(collection.id);
        if launch.line_item.is_some() {
            course.add_graded(launch.video.as_slice());
        }
        let mut change = match &found {
            None => Some(Change::new().create_collection(&collection)?),
            Some(found) if found.value == collection => None,
            Some(found) => {
                Some(Change::new().put_collection(self.store(), self.journal(), found, &mut collection).await?)
            }
        };
        if before != Some(&course) {
            change = Some(change.unwrap_or_default().put(key, Expect::unchanged(stored.as_ref()), &course)?);
        }
        Ok((collection.id, change))
    }

    /// Adds the account and its enrolment to a change.
    async fn with_member(
        &self,
        change: Change,
        message: &LaunchMessage,
        collection: CollectionId,
    ) -> Result<(UserRecord, Change), Refusal> {
        let identity = PlatformIdentity { platform: message.course.platform, subject: message.subject.clone() };
        let known = self.store().get::<NameRecord>(&identity.key()).await?;
        let found = match &known {
            Some(known) => users::find(self, known.value.user_id).await?,
            None => None,
        };
        let enrolment = self.enrolment_of(message, collection).await?;
        let Some(before) = found else {
            users::check_room(self).await?;
            let mut user = new_user(message, &identity, self.now());
            user.enrol(enrolment);
            let pointer = NameRecord { v: 1, user_id: user.id };
            let change = change.put(identity.key(), Expect::unchanged(known.as_ref()), &pointer)?;
            let change = users::with_new_person(change, &user)?;
            return Ok((user, change));
        };
        if before.value.disabled {
            return Err(Refusal::new("disabled", "The account for videos is disabled. Ask an administrator."));
        }
        let mut user = before.value.clone();
        user.enrol(enrolment);
        if user.is_only_of(identity.platform) {
            let known = Some(user.display_name).filter(|name| is_name(name));
            let name = message.name.as_deref().and_then(usable_name).or(known);
            user.display_name = name.unwrap_or_else(|| format!("{} {}", unnamed(message), random_end()));
        }
        let change = if user == before.value {
            change.require(RecordKey::user(user.id), Expect::At(before.revision))
        } else {
            users::with_changed(change, &before, &mut user, self.now())?
        };
        Ok((user, change))
    }

    /// A launch never takes a right. Moodle lets instructors switch to the role of a learner, which must not end their loans.
    async fn enrolment_of(&self, message: &LaunchMessage, collection: CollectionId) -> Result<Enrolment, Refusal> {
        let mut enrolment = Enrolment::new(collection, message.course.platform, message.teaches, self.now());
        enrolment.administers = message.administers;
        if let Some(id) = message.launch(collection).video.filter(|_| !message.teaches)
            && self.store().video(id).await?.is_some_and(|video| video.value.needs_launch_in(collection))
        {
            enrolment.opened.insert(id, self.now());
        }
        Ok(enrolment)
    }
}

fn title_of(message: &LaunchMessage) -> Option<String> {
    let short: String = message.title.as_deref()?.chars().take(TITLE_CHARS_MAX).collect();
    Title::parse(&short).ok().map(Title::into_string)
}

fn new_collection(title: Option<String>, now: Timestamp) -> CollectionRecord {
    let title = title.unwrap_or_else(|| "Course".to_owned());
    CollectionRecord { title, allow_comments: true, ..CollectionRecord::new(CollectionId::generate(), None, now) }
}

fn unnamed(message: &LaunchMessage) -> &'static str {
    if message.teaches { "Instructor" } else { "Learner" }
}

fn random_end() -> String {
    secrets::generate().chars().take(6).collect()
}

/// The user name has a random end. So namesakes do not collide, and nobody takes the name that a school will give out later.
fn new_user(message: &LaunchMessage, identity: &PlatformIdentity, now: Timestamp) -> UserRecord {
    let end = random_end();
    let unnamed = unnamed(message);
    let given = message.name.as_deref().and_then(usable_name);
    let start = given.as_deref().unwrap_or(unnamed).replace(' ', ".").to_ascii_lowercase();
    let display_name = given.unwrap_or_else(|| format!("{unnamed} {end}"));
    UserRecord {
        platforms: vec![identity.clone()],
        made_by: Some(identity.platform),
        ..UserRecord::new(format!("{start}-{end}"), display_name, Role::Viewer, Vec::new(), now)
    }
}
