//! The names of all records.

use std::fmt;

use triton_api::{
    BlobHash, CollectionId, Generation, InvitationId, LinkId, PlatformId, RecordKind, StreamId, TokenId, UserId,
    VideoId, WebhookId, rest::certificate::AUTHORITY_RECORDS,
};

use crate::{GuardedKey, Handle};

/// The name of a record: its kind, a slash, and its identifier within that kind.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct RecordKey(String);

impl RecordKey {
    /// The common prefix of the keys of all [`Self::deliveries`].
    pub const DELIVERIES_PREFIX: &str = "cluster/deliveries-";

    /// The key of the record that tells how far the metadata has come, and if the site is closed.
    pub const WATERMARK: &str = "cluster/watermark";

    /// The record of a video.
    pub fn video(id: VideoId) -> GuardedKey {
        GuardedKey(Self(format!("video/{id}")))
    }

    /// The transcode plan for one generation of a video.
    pub fn plan(id: VideoId, generation: Generation) -> Self {
        Self(format!("plan/{id}/{generation}"))
    }

    /// A rendition of one generation of a video. Records call it a track.
    pub fn track(id: VideoId, generation: Generation, position: u32) -> Self {
        Self(format!("{}{position:03}", Self::tracks_prefix(id, generation)))
    }

    /// The common prefix of the keys of all renditions of one generation.
    pub fn tracks_prefix(id: VideoId, generation: Generation) -> String {
        format!("track/{id}/{generation}/")
    }

    /// The packed renditions of one generation.
    pub fn renditions(id: VideoId, generation: Generation) -> Self {
        Self(format!("renditions/{id}/{generation}"))
    }

    /// One job of one generation of a video.
    pub fn job(id: VideoId, generation: Generation, name: &str) -> Self {
        Self(format!("job/{id}/{generation}/{name}"))
    }

    /// The timeline of a video. With this kind, older processes also leave it out of exports and backups.
    pub fn timeline(id: VideoId) -> Self {
        Self(format!("worker/timeline/{id}"))
    }

    /// An upload that continues over several requests. The resulting video has the same id.
    pub fn upload(id: VideoId) -> Self {
        Self(format!("upload/{id}"))
    }

    /// Blobs to delete.
    pub fn trash(id: VideoId, generation: Generation) -> Self {
        Self(format!("{}{generation}", Self::trash_prefix(id)))
    }

    /// An uploaded caption or a chosen poster to delete; its video stays.
    pub fn file_trash(id: VideoId, name: &str) -> Self {
        Self(format!("{}{name}", Self::trash_prefix(id)))
    }

    /// The common prefix of the keys of all trash of a video.
    pub fn trash_prefix(id: VideoId) -> String {
        format!("trash/{id}/")
    }

    /// A process that transcodes.
    pub fn worker(id: &str) -> Self {
        Self(format!("worker/{id}"))
    }

    /// The layout of the storage nodes.
    pub fn layout() -> Self {
        Self("cluster/layout".to_owned())
    }

    /// The last count of the blobs in S3.
    pub fn bucket_usage() -> Self {
        Self("cluster/bucket-usage".to_owned())
    }

    /// Staged changes of the layout.
    pub fn staged_layout() -> Self {
        Self("cluster/staged".to_owned())
    }

    /// The progress of the migration.
    pub fn migration() -> Self {
        Self("cluster/migration".to_owned())
    }

    /// The figures of the last finished migration.
    pub fn last_migration() -> Self {
        Self("cluster/last-migration".to_owned())
    }

    /// Originals whose video has no record.
    pub fn lost_originals() -> Self {
        Self("cluster/lost-originals".to_owned())
    }

    /// The number of videos whose files are only on machines that do not answer.
    pub fn unreachable_videos() -> Self {
        Self("cluster/unreachable-videos".to_owned())
    }

    /// Automatic replacements of storage nodes.
    pub fn replacements() -> Self {
        Self("cluster/replacements".to_owned())
    }

    /// The progress of an import of metadata.
    pub fn metadata_import() -> Self {
        Self("cluster/import".to_owned())
    }

    /// The id with which this installation marks the destinations of its backups.
    pub fn installation() -> Self {
        Self("cluster/installation".to_owned())
    }

    /// Exists as soon as records may be packed without another export.
    pub fn packing() -> Self {
        Self("cluster/packing".to_owned())
    }

    /// The progress of the search for the times at which existing videos were recorded.
    pub fn recording_times() -> Self {
        Self("cluster/recording-times".to_owned())
    }

    /// The reason why mails are waiting.
    pub fn mail_trouble() -> Self {
        Self("cluster/mail-trouble".to_owned())
    }

    /// The last complete backup.
    pub fn last_backup() -> Self {
        Self("cluster/last-backup".to_owned())
    }

    /// The findings that administrators were told about.
    pub fn warnings() -> Self {
        Self("cluster/warnings".to_owned())
    }

    /// The progress of one kind of mails about notices.
    pub fn notice_mails(round: &str) -> Self {
        Self(format!("cluster/notice-mails-{round}"))
    }

    /// The notices of one change.
    pub fn notice(id: &str) -> Self {
        Self(format!("notice/{id}"))
    }

    /// A message that waits for a receiver.
    pub fn outbox(receiver: &str, id: &str) -> Self {
        Self(format!("outbox/{receiver}/{id}"))
    }

    /// All webhooks.
    pub fn webhooks() -> Self {
        Self("webhook/all".to_owned())
    }

    /// The last deliveries of a webhook. They belong to this installation, so backups leave them out.
    pub fn deliveries(webhook: WebhookId) -> Self {
        Self(format!("{}{webhook}", Self::DELIVERIES_PREFIX))
    }

    /// A learning platform.
    pub fn platform(id: PlatformId) -> Self {
        Self(format!("{}{id}", Self::PLATFORMS_PREFIX))
    }

    /// The common prefix of these keys.
    pub const PLATFORMS_PREFIX: &str = "lti/platform/";

    /// Finds the collection of a course by the platform's ids for it.
    pub fn course(platform: PlatformId, ids: &[&str]) -> Self {
        Self(format!("{}{}", Self::courses_prefix(platform), digest(ids)))
    }

    /// The common prefix of the keys of all courses of a platform.
    pub fn courses_prefix(platform: PlatformId) -> String {
        format!("lti/course/{platform}/")
    }

    /// Finds the person whom a platform knows by this id.
    pub fn platform_person(platform: PlatformId, subject: &str) -> Self {
        Self(format!("lti/person/{platform}/{}", digest(&[subject])))
    }

    /// The private key with which this installation signs its messages to platforms.
    pub fn tool_key() -> Self {
        Self("lti/key".to_owned())
    }

    /// Exists as soon as a launch has used this nonce.
    pub fn used_nonce(nonce: &str) -> Self {
        Self(format!("launch/nonce/{nonce}"))
    }

    /// A link with which a platform can register itself.
    pub fn registration_link(token: &str) -> Self {
        Self(format!("launch/link/{}", digest(&[token])))
    }

    /// The last refused launches.
    pub fn refused_launches() -> Self {
        Self("launch/refusals".to_owned())
    }

    /// The share that a person has watched for the gradebook column with these ids.
    pub fn grade(user: UserId, ids: &[&str]) -> Self {
        Self(format!("{}{}", Self::grades_prefix(user), digest(ids)))
    }

    /// The common prefix of the keys of all grades of a person.
    pub fn grades_prefix(user: UserId) -> String {
        format!("{}{user}/", Self::GRADES_PREFIX)
    }

    /// The common prefix of the keys of all grades.
    pub const GRADES_PREFIX: &str = "grade/";

    /// Exists as soon as this installation has queued the undelivered grades of a platform.
    pub fn grades_queued(platform: PlatformId) -> Self {
        Self(format!("{}{platform}", Self::GRADES_QUEUED_PREFIX))
    }

    /// The common prefix of these keys.
    pub const GRADES_QUEUED_PREFIX: &str = "cluster/grades-queued-";

    /// The backup that is being restored, or was restored.
    pub fn restore() -> Self {
        Self("cluster/restore".to_owned())
    }

    /// A task that has not ended. Each request has its own `id`, so that it ends no other one.
    pub fn task(task: &crate::Task, id: &str) -> Self {
        Self(format!("{}{id}", task.queue()))
    }

    /// The common prefix of the keys of all tasks about one person, or about none.
    pub fn tasks_prefix(leaver: Option<UserId>) -> String {
        leaver.map_or_else(|| "cluster/task/year/".to_owned(), |id| format!("{}{id}/", Self::LEAVERS_PREFIX))
    }

    /// The common prefix of the keys of all tasks about people.
    pub const LEAVERS_PREFIX: &str = "cluster/task/person/";

    /// The common prefix of the keys of all tasks about groups.
    pub const GROUP_TASKS_PREFIX: &str = "cluster/task/group/";

    /// The common prefix of the keys of all tasks that run or wait for their turn.
    pub const TASKS_PREFIX: &str = "cluster/task/";

    /// The task about a person that cannot continue.
    pub fn stopped_task(person: UserId) -> Self {
        Self(format!("{}{person}", Self::STOPPED_TASKS_PREFIX))
    }

    /// The common prefix of these keys.
    pub const STOPPED_TASKS_PREFIX: &str = "cluster/stopped-task/";

    /// The time for which the site has been running.
    pub fn running_time() -> Self {
        Self("cluster/running-time".to_owned())
    }

    /// The used space on each of the last days.
    pub fn space_history() -> Self {
        Self("cluster/space-history".to_owned())
    }

    /// The names that administrators gave to machines.
    pub fn machine_names() -> Self {
        Self("cluster/machine-names".to_owned())
    }

    /// The settings of the site.
    pub fn site_settings() -> Self {
        Self("site/settings".to_owned())
    }

    /// The logo of the site.
    pub fn site_logo() -> Self {
        Self("site/logo".to_owned())
    }

    /// The About text, and the featured videos and collections.
    pub fn front_page() -> Self {
        Self("site/front-page".to_owned())
    }

    /// The time of the last search for orphans.
    pub fn orphan_run() -> Self {
        Self("cluster/orphans".to_owned())
    }

    /// Finds the video of a share link. `hash` is the hash of the link's token.
    pub fn link(hash: &str) -> Self {
        Self(format!("link/{hash}"))
    }

    /// Finds the collection of a guest link or a hand-in link. `hash` is the hash of the link's token.
    pub fn collection_link(hash: &str) -> Self {
        Self(format!("link/collection/{hash}"))
    }

    /// Finds the video that had this id on another platform. It outlives the video, so that no import brings that back.
    pub fn old_id(old_id: &str) -> Self {
        Self(format!("link/old-id/{}", digest(&[old_id])))
    }

    /// The same for the file of a row. Administrators share their imports, and have no `importer`.
    pub fn imported_file(importer: Option<UserId>, fingerprint: BlobHash) -> Self {
        let importer = importer.map_or_default(|id| id.to_string());
        Self(format!("link/imported-file/{}", digest(&[&importer, &fingerprint.to_string()])))
    }

    /// Finds the collection that a table means by this title, also after it was renamed.
    pub fn imported_collection(owner: Option<UserId>, folded_title: &str) -> Self {
        let owner = owner.map_or_default(|id| id.to_string());
        Self(format!("link/imported-collection/{}", digest(&[&owner, folded_title])))
    }

    /// The instructions of an assignment.
    pub fn instructions(id: LinkId) -> Self {
        Self(format!("instructions/{id}"))
    }

    /// Finds the stream of a guest link. `hash` is the hash of the link's token.
    pub fn stream_link(hash: &str) -> Self {
        Self(format!("link/stream/{hash}"))
    }

    /// A stream.
    pub fn stream(id: StreamId) -> Self {
        Self(format!("stream/{id}"))
    }

    /// A collection.
    pub fn collection(id: CollectionId) -> GuardedKey {
        GuardedKey(Self(format!("collection/{id}")))
    }

    /// The order and the shortcuts of a collection.
    pub fn entries(id: CollectionId) -> Self {
        Self(format!("entries/{id}"))
    }

    /// The saved videos and the pinned collections of a person.
    pub fn saved(user: UserId) -> Self {
        Self(format!("saved/{user}"))
    }

    /// The channel of a person.
    pub fn channel(owner: UserId) -> Self {
        Self(format!("channel/{owner}"))
    }

    /// The picture of that channel.
    pub fn channel_picture(owner: UserId) -> Self {
        Self(format!("channel/{owner}/picture"))
    }

    /// The request for an account with this e-mail address.
    pub fn account_request(address: &str) -> Self {
        Self(format!("account-request/{}", digest(&[&address.to_ascii_lowercase()])))
    }

    /// Reserves a handle. The key has only its digest, because it outlives the person.
    pub fn handle(handle: &Handle) -> Self {
        Self(format!("handle/{}", digest(&[&handle.to_string()])))
    }

    /// An invitation.
    pub fn invitation(id: InvitationId) -> Self {
        Self(format!("invitation/{id}"))
    }

    /// A person with an account.
    pub fn user(id: UserId) -> Self {
        Self(format!("user/{id}"))
    }

    /// Reserves a user name. `digest` stands for the name, which may contain any characters.
    pub fn user_name(digest: &str) -> Self {
        Self(format!("user-name/{digest}"))
    }

    /// Finds the person with an identity at an identity provider. `digest` stands for the provider and its id.
    pub fn provider_identity(digest: &str) -> Self {
        Self(format!("identity/{digest}"))
    }

    /// A group. `digest` stands for its name, which may contain any characters.
    pub fn group(digest: &str) -> Self {
        Self(format!("group/{digest}"))
    }

    /// The last end of a year.
    pub fn year_end() -> Self {
        Self("year-end/last".to_owned())
    }

    /// The session of a person. `hash` is the hash of its secret.
    pub fn session(id: UserId, hash: &str) -> Self {
        Self(format!("{}{hash}", Self::sessions_prefix(id)))
    }

    /// The common prefix of the keys of all sessions of a person.
    pub fn sessions_prefix(id: UserId) -> String {
        format!("session/{id}/")
    }

    /// An API token of a person.
    pub fn token(user: UserId, id: TokenId) -> Self {
        Self(format!("{}{id}", Self::tokens_prefix(user)))
    }

    /// The common prefix of the keys of all API tokens of a person.
    pub fn tokens_prefix(user: UserId) -> String {
        format!("token/{user}/")
    }

    /// The signature of an accepted request.
    pub fn signature(id: u64) -> Self {
        Self(format!("signature/{id:016x}"))
    }

    /// The wrong passwords of a client. `digest` stands for the client and for what the password protects.
    pub fn wrong_passwords(digest: &str) -> Self {
        Self(format!("wrong-passwords/{digest}"))
    }

    /// The position at which a person stopped watching a video.
    pub fn position(user: UserId, video: VideoId) -> Self {
        Self(format!("{}{video}", Self::positions_prefix(user)))
    }

    /// The common prefix of the keys of all watch positions of a person.
    pub fn positions_prefix(user: UserId) -> String {
        format!("position/{user}/")
    }

    /// The packed watch positions of a person.
    pub fn history(user: UserId) -> Self {
        Self(format!("history/{user}"))
    }

    /// The counters of a video.
    pub fn statistics(id: VideoId) -> Self {
        Self(format!("statistics/{id}"))
    }

    /// The number of the last batch of statistics that a process has committed.
    pub fn statistics_batch(process: &str) -> Self {
        Self(format!("worker/{process}/statistics"))
    }

    /// The figures of the broadcasts that a process receives or serves.
    pub fn live_report(process: &str) -> Self {
        Self(format!("{}{process}", Self::LIVE_REPORTS_PREFIX))
    }

    /// The common prefix of these keys.
    pub const LIVE_REPORTS_PREFIX: &str = "worker/live/";

    /// The experience of the viewers of one process, in the period that begins at this Unix time.
    pub fn experience(start_seconds: i64, process: &str) -> Self {
        Self(format!("{}{start_seconds}/{process}", Self::EXPERIENCE_PREFIX))
    }

    /// The common prefix of these keys.
    pub const EXPERIENCE_PREFIX: &str = "worker/experience/";

    /// The parts of a collection's videos that a person has played.
    pub fn attendance(collection: CollectionId, user: UserId) -> Self {
        Self(format!("{}{user}", Self::attendance_prefix(collection)))
    }

    /// The common prefix of the keys of all attendance records of a collection.
    pub fn attendance_prefix(collection: CollectionId) -> String {
        format!("attendance/{collection}/")
    }

    /// The collection and the person, if this is an attendance record.
    pub fn attendee(&self) -> Option<(CollectionId, UserId)> {
        let (collection, user) = self.0.strip_prefix("attendance/")?.split_once('/')?;
        Some((collection.parse().ok()?, user.parse().ok()?))
    }

    /// A change that administrators can look up.
    pub fn activity(id: &str) -> Self {
        Self(format!("activity/{id}"))
    }

    /// The secret key for playback grants.
    pub fn access_key() -> Self {
        Self("access/key".to_owned())
    }

    /// The local certificate authority for a name.
    pub fn authority(name: &str) -> Self {
        Self(format!("{AUTHORITY_RECORDS}{name}"))
    }

    /// The certificate for a name from an ACME authority. `digest` stands for the address of the authority.
    pub fn acme(name: &str, digest: &str) -> Self {
        Self(format!("access/acme/{name}/{digest}"))
    }

    /// Exists as soon as there is an administrator.
    pub fn protected() -> Self {
        Self("access/protected".to_owned())
    }

    /// A key read back from a store.
    pub fn from_stored(text: String) -> Self {
        Self(text)
    }

    /// The text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The video whose playable generation this record may change, if there is one.
    pub fn affects_playback_of(&self) -> Option<VideoId> {
        let is_relevant = matches!(self.kind(), RecordKind::Video | RecordKind::Trash);
        self.video_id().filter(|_| is_relevant)
    }

    /// The id of the collection, if this is the record of one.
    pub fn collection_id(&self) -> Option<CollectionId> {
        self.0.strip_prefix("collection/")?.parse().ok()
    }

    /// The id of the person, if this is the record of one.
    pub fn user_id(&self) -> Option<UserId> {
        self.0.strip_prefix("user/")?.parse().ok()
    }

    /// The id after the kind. For the kinds that belong to a video, it is the id of this video.
    pub fn video_id(&self) -> Option<VideoId> {
        self.0.split('/').nth(1)?.parse().ok()
    }

    /// The video and the generation of a plan, a rendition or a job.
    pub fn generation(&self) -> Option<(VideoId, Generation)> {
        Some((self.video_id()?, Generation::new(self.0.split('/').nth(2)?.parse().ok()?)))
    }

    /// The kind of the record.
    pub fn kind(&self) -> RecordKind {
        RecordKind::of(&self.0)
    }
}

/// Stands for texts that may contain any characters.
pub(crate) fn digest(texts: &[&str]) -> String {
    blake3::hash(serde_json::json!(texts).to_string().as_bytes()).to_hex().chars().take(32).collect()
}

impl fmt::Display for RecordKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
