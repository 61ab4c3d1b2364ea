//! The kinds of records, and how each of them is exported, backed up and expired.
//!
//! Code that treats kinds differently matches all of them without a wildcard, so that the compiler asks about a new one.
//! [`crate::personal_data`] has the match for the data of people.

#![allow(clippy::enum_glob_use, reason = "each match lists all kinds")]

/// The kind of a record: the part of its key before the first slash.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordKind {
    /// A video.
    Video,
    /// The plan of a generation.
    Plan,
    /// A rendition of a generation.
    Track,
    /// All renditions of a finished generation, packed.
    Renditions,
    /// A job of a generation.
    Job,
    /// A resumable upload.
    Upload,
    /// Blobs to delete.
    Trash,
    /// Finds the video, the collection or the stream of a link.
    Link,
    /// A collection, with its audience and its links.
    Collection,
    /// The order and the shortcuts of a collection.
    Entries,
    /// The saved videos and the pinned collections of a person.
    Saved,
    /// A stream, with its audience, its links and the hash of its key.
    Stream,
    /// A comment, or the state of a discussion.
    Comment,
    /// The notices of one change.
    Notice,
    /// A mail or an event that waits for its delivery.
    Outbox,
    /// The webhooks with their secrets.
    Webhook,
    /// A learning platform, one of its courses or people, or the key for requests to platforms.
    Lti,
    /// A used launch, a link for a registration, or the last refused launches.
    Launch,
    /// The share of a video that a learner has watched for a gradebook.
    Grade,
    /// A person.
    User,
    /// Reserves a user name.
    UserName,
    /// Finds the person with an identity at an identity provider.
    Identity,
    /// A group that an administrator has created or renamed.
    Group,
    /// The plan and the progress of the last end of a year.
    YearEnd,
    /// A watch position.
    Position,
    /// The older watch positions of a person, packed.
    History,
    /// The counters of a video.
    Statistics,
    /// The parts of a collection's videos that a person has played.
    Attendance,
    /// An invitation.
    Invitation,
    /// An API token.
    Token,
    /// A session.
    Session,
    /// The signature of an accepted request.
    Signature,
    /// The wrong passwords of a client.
    WrongPasswords,
    /// A change that administrators can look up.
    Activity,
    /// The keys for grants and for HTTPS, and the note that there is an administrator.
    Access,
    /// The settings and the logo of the site.
    Site,
    /// Facts about this installation and its nodes.
    Cluster,
    /// Facts about one process.
    Worker,
    /// A file of a backup. Only backups contain such records.
    BackupFile,
    /// A kind that only a newer version knows.
    Unknown,
}

/// The exports that contain a kind of record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exported {
    /// All exports.
    Always,
    /// Exports with people.
    WithPeople,
    /// Exports with watch positions.
    WithPositions,
    /// None, because each installation has its own.
    Never,
}

/// Defines the names in one list, from which both directions and the list of all kinds follow.
macro_rules! names {
    ($($kind:ident = $name:literal,)*) => {
        /// All kinds that this version knows.
        pub const KNOWN: &[Self] = &[$(Self::$kind),*];

        /// The kind of the record with this key.
        pub fn of(key: &str) -> Self {
            match key.split('/').next() {
                $(Some($name) => Self::$kind,)*
                _ => Self::Unknown,
            }
        }

        /// The beginning of the keys, without the slash. It never changes.
        pub fn name(self) -> &'static str {
            match self {
                $(Self::$kind => $name,)*
                Self::Unknown => "unknown",
            }
        }
    };
}

impl RecordKind {
    names! {
        Video = "video",
        Plan = "plan",
        Track = "track",
        Renditions = "renditions",
        Job = "job",
        Upload = "upload",
        Trash = "trash",
        Link = "link",
        Collection = "collection",
        Entries = "entries",
        Saved = "saved",
        Stream = "stream",
        Comment = "comment",
        Notice = "notice",
        Outbox = "outbox",
        Webhook = "webhook",
        Lti = "lti",
        Launch = "launch",
        Grade = "grade",
        User = "user",
        UserName = "user-name",
        Identity = "identity",
        Group = "group",
        YearEnd = "year-end",
        Position = "position",
        History = "history",
        Statistics = "statistics",
        Attendance = "attendance",
        Invitation = "invitation",
        Token = "token",
        Session = "session",
        Signature = "signature",
        WrongPasswords = "wrong-passwords",
        Activity = "activity",
        Access = "access",
        Site = "site",
        Cluster = "cluster",
        Worker = "worker",
        BackupFile = "backup-file",
    }

    /// The exports that contain such records.
    pub fn exported(self) -> Exported {
        use RecordKind::*;
        match self {
            Video | Plan | Track | Renditions | Job | Upload | Trash | Link | Collection | Entries | Statistics
            | Stream | Site | Unknown => Exported::Always,
            User | UserName | Identity | Group | YearEnd | Saved | Comment | Lti => Exported::WithPeople,
            Position | History | Attendance | Grade => Exported::WithPositions,
            Invitation | Token | Session | Signature | WrongPasswords | Activity | Access | Cluster | Worker
            | BackupFile | Notice | Outbox | Webhook | Launch => Exported::Never,
        }
    }

    /// Returns true if backups contain such records.
    pub fn is_backed_up(self) -> bool {
        use RecordKind::*;
        match self {
            Video | Plan | Track | Renditions | Link | Collection | Entries | Saved | User | UserName | Identity
            | Group | Position | History | Statistics | Attendance | Invitation | Token | Activity | Site | Stream
            | YearEnd | Comment | Webhook | Lti | Grade | BackupFile | Unknown => true,
            // Work in progress, and records that belong to one installation.
            Job | Upload | Trash | Session | Signature | WrongPasswords | Access | Cluster | Worker | Notice
            | Outbox | Launch => false,
        }
    }

    /// Returns true for records with which somebody can sign in. A restore writes them last.
    pub fn admits_people(self) -> bool {
        use RecordKind::*;
        match self {
            User | UserName | Identity | Invitation | Token | Session | Lti | Launch => true,
            Video | Group | Plan | Track | Renditions | Job | Upload | Trash | Link | Collection | Entries | Saved
            | Position | History | Statistics | Attendance | Signature | WrongPasswords | Activity | Access | Site
            | Stream | YearEnd | Cluster | Worker | Comment | Notice | Outbox | Webhook | Grade | BackupFile
            | Unknown => false,
        }
    }

    /// Returns true if such records are deleted after the time in their field `expires_at`. The janitor deletes expired
    /// uploads, because they have blobs.
    pub fn expires(self) -> bool {
        use RecordKind::*;
        match self {
            Session | Token | Invitation | Signature | WrongPasswords | Activity | Worker | Notice | Outbox
            | Launch | Grade => true,
            Video | Plan | Track | Renditions | Job | Upload | Trash | Link | Collection | Entries | Saved | User
            | UserName | Identity | Group | Position | History | Statistics | Attendance | Access | Site | Cluster
            | Stream | YearEnd | Comment | Webhook | Lti | BackupFile | Unknown => false,
        }
    }

    /// The section of an export or a backup. Records that others refer to come first. Records that start work come last,
    /// because a running installation drops jobs without a video. Older versions expect new kinds in section 0.
    pub(crate) fn section(self) -> u8 {
        use RecordKind::*;
        match self {
            Plan | Track | Renditions | Link | Collection | Entries | Saved | User | UserName | Identity | Group
            | Position | History | Statistics | Attendance | Invitation | Token | Session | Signature
            | WrongPasswords | Activity | Access | Site | Cluster | Worker | Stream | YearEnd | BackupFile
            | Comment | Notice | Outbox | Webhook | Lti | Launch | Grade | Unknown => 0,
            Video => 1,
            Job | Trash | Upload => 2,
        }
    }
}
