//! The kinds of records, and how each of them is exported, backed up and expired.
//!
//! No column of the table has a default. Other code that treats kinds differently matches all of them without a wildcard. So the
//! compiler asks about a new kind. [`crate::personal_data`] has the match for the data of people.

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
    /// Finds the video, the collection or the stream of a link, or of a row in an imported table.
    Link,
    /// A collection, with its audience and its links.
    Collection,
    /// The order and the shortcuts of a collection.
    Entries,
    /// The instructions of an assignment.
    Instructions,
    /// The saved videos of a person, and the collections and channels that they follow.
    Saved,
    /// The channel of a person, or its picture.
    Channel,
    /// Reserves the handle of a channel for ever.
    Handle,
    /// A stream, with its audience, its links and the hash of its key.
    Stream,
    /// A comment, or the state of a discussion.
    Comment,
    /// The like of a person for a video.
    Like,
    /// A complaint about a video or a comment.
    Report,
    /// A request for an account.
    AccountRequest,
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
    /// The settings, the logo and the front page of the site.
    Site,
    /// Facts about this installation and its nodes.
    Cluster,
    /// Facts about one process, or about the recent work on a video.
    Worker,
    /// A file of a backup. Only backups contain such records.
    BackupFile,
    /// The mark of work that was unfinished during a backup. Only backups contain such records.
    BackupTask,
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

/// The pass of a restore that writes a kind of record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Restored {
    First,
    /// Records with which somebody can sign in.
    Last,
    /// Backups lack work in progress, and records that belong to one installation.
    No,
}

/// A row of the table.
struct Rules {
    name: &'static str,
    exported: Exported,
    restored: Restored,
    expires: bool,
    section: u8,
}

/// Defines the rules, the kind of a key and the list of all kinds from one table.
macro_rules! table {
    ($($kind:ident = $name:literal, $exported:ident, $restored:ident, $expires:literal, $section:literal;)*) => {
        /// All kinds that this version knows.
        pub const KNOWN: &[Self] = &[$(Self::$kind),*];

        /// The kind of the record with this key.
        pub fn of(key: &str) -> Self {
            match key.split('/').next() {
                $(Some($name) => Self::$kind,)*
                _ => Self::Unknown,
            }
        }

        fn rules(self) -> Rules {
            let (name, exported, restored, expires, section) = match self {
                $(Self::$kind => ($name, Exported::$exported, Restored::$restored, $expires, $section),)*
                Self::Unknown => ("unknown", Exported::Always, Restored::First, false, 0),
            };
            Rules { name, exported, restored, expires, section }
        }
    };
}

impl RecordKind {
    table! {
        // Kind          Name               Exported       Restored  Expires   Section
        Video          = "video",           Always,        First,    false,    1;
        Plan           = "plan",            Always,        First,    false,    0;
        Track          = "track",           Always,        First,    false,    0;
        Renditions     = "renditions",      Always,        First,    false,    0;
        Job            = "job",             Always,        No,       false,    2;
        Upload         = "upload",          Always,        No,       false,    2;
        Trash          = "trash",           Always,        No,       false,    2;
        Link           = "link",            Always,        First,    false,    0;
        Collection     = "collection",      Always,        First,    false,    0;
        Entries        = "entries",         Always,        First,    false,    0;
        Instructions   = "instructions",    Always,        First,    false,    0;
        Saved          = "saved",           WithPeople,    First,    false,    0;
        Channel        = "channel",         WithPeople,    First,    false,    0;
        Handle         = "handle",          WithPeople,    First,    false,    0;
        Stream         = "stream",          Always,        First,    false,    0;
        Comment        = "comment",         WithPeople,    First,    false,    0;
        Like           = "like",            WithPeople,    First,    true,     0;
        Report         = "report",          WithPeople,    First,    true,     0;
        AccountRequest = "account-request", Never,         First,    true,     0;
        Notice         = "notice",          Never,         No,       true,     0;
        Outbox         = "outbox",          Never,         No,       true,     0;
        Webhook        = "webhook",         Never,         First,    false,    0;
        Lti            = "lti",             WithPeople,    Last,     false,    0;
        Launch         = "launch",          Never,         No,       true,     0;
        Grade          = "grade",           WithPositions, First,    true,     0;
        User           = "user",            WithPeople,    Last,     false,    0;
        UserName       = "user-name",       WithPeople,    Last,     false,    0;
        Identity       = "identity",        WithPeople,    Last,     false,    0;
        Group          = "group",           WithPeople,    First,    false,    0;
        YearEnd        = "year-end",        WithPeople,    First,    false,    0;
        Position       = "position",        WithPositions, First,    false,    0;
        History        = "history",         WithPositions, First,    false,    0;
        Statistics     = "statistics",      Always,        First,    false,    0;
        Attendance     = "attendance",      WithPositions, First,    false,    0;
        Invitation     = "invitation",      Never,         Last,     true,     0;
        Token          = "token",           Never,         Last,     true,     0;
        Session        = "session",         Never,         No,       true,     0;
        Signature      = "signature",       Never,         No,       true,     0;
        WrongPasswords = "wrong-passwords", Never,         No,       true,     0;
        Activity       = "activity",        Never,         First,    true,     0;
        Access         = "access",          Never,         No,       false,    0;
        Site           = "site",            Always,        First,    false,    0;
        Cluster        = "cluster",         Never,         No,       false,    0;
        Worker         = "worker",          Never,         No,       true,     0;
        BackupFile     = "backup-file",     Never,         First,    false,    0;
        BackupTask     = "backup-task",     Never,         First,    false,    0;
    }

    /// The beginning of the keys, without the slash. It never changes.
    pub fn name(self) -> &'static str {
        self.rules().name
    }

    /// The exports that contain such records.
    pub fn exported(self) -> Exported {
        self.rules().exported
    }

    /// Returns true if backups contain such records.
    pub fn is_backed_up(self) -> bool {
        self.rules().restored != Restored::No
    }

    /// Returns true for the records of a backup with which somebody can sign in. A restore writes them last.
    pub fn admits_people(self) -> bool {
        self.rules().restored == Restored::Last
    }

    /// Returns true if such records are deleted after the time in their field `expires_at`. The janitor deletes expired
    /// uploads, because they have blobs.
    pub fn expires(self) -> bool {
        self.rules().expires
    }

    /// The section of an export or a backup. Records that others refer to come first. Records that start work come last,
    /// because a running installation drops jobs without a video. Older versions expect new kinds in section 0.
    pub(crate) fn section(self) -> u8 {
        self.rules().section
    }
}
