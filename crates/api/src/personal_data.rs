//! The data about a person that each kind of record contains. Three things follow these declarations: the export of a
//! person's data, the joining of two accounts, and a removal.
//!
//! Only the fields that are listed here leave the installation, so a new secret in a record stays inside. Keep
//! `docs/run/personal-data.md` in step.

#![allow(clippy::enum_glob_use, reason = "the match lists all kinds")]

use crate::RecordKind;

/// The data about people in one kind of record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PersonalData {
    /// The records name nobody.
    None,
    /// The records have only digests, or copies of data that another kind exports.
    Internal,
    /// Watch positions. Only the person gets them.
    WatchHistory,
    /// The request for an account. It belongs to the person who has its e-mail address.
    OfAddress,
    /// The person and administrators get these extracts.
    Extracts(&'static [Extract]),
}

/// Some fields of the records that name a person. Paths have slashes between the names of nested fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Extract {
    /// The file in the export, without its extension.
    pub file: &'static str,
    /// The path of a list in the record. If it is set, the other paths begin at each item of this list.
    pub each_of: Option<&'static str>,
    /// The path of the person's id, or of a list with it. `None` if the key has the id.
    pub person: Option<&'static str>,
    /// The path of a field that marks the record as somebody else's data.
    pub unless: Option<&'static str>,
    /// True if the record begins a thread that others have written. It is exported with their replies, if the person can read it.
    pub is_foreign_thread: bool,
    /// True if a removal deletes the whole record. Other records keep the id, which then names nobody.
    pub goes_with_person: bool,
    /// The paths of the exported fields.
    pub fields: &'static [&'static str],
}

impl RecordKind {
    /// The data about people in such records.
    pub fn personal_data(self) -> PersonalData {
        use PersonalData::Extracts;
        use RecordKind::*;
        match self {
            User => Extracts(ACCOUNT),
            Session => Extracts(SESSION),
            Token => Extracts(TOKEN),
            Invitation => Extracts(INVITATION),
            Video => Extracts(VIDEO),
            Upload => Extracts(UPLOAD),
            Collection => Extracts(COLLECTION),
            Stream => Extracts(STREAM),
            Saved => Extracts(SAVED),
            Channel => Extracts(CHANNEL),
            Attendance => Extracts(ATTENDANCE),
            Grade => Extracts(GRADE),
            Comment => Extracts(COMMENT),
            Like => Extracts(LIKE),
            Report => Extracts(REPORT),
            AccountRequest => PersonalData::OfAddress,
            Activity => Extracts(ACTIVITY),
            Position | History => PersonalData::WatchHistory,
            // A process reports the owners of its running broadcasts, which are videos, too.
            UserName | Handle | Identity | WrongPasswords | Worker | YearEnd | Notice | Outbox | Lti => {
                PersonalData::Internal
            }
            Plan | Track | Renditions | Job | Trash | Link | Entries | Instructions | Group | Statistics
            | Signature | Access | Site | Cluster | BackupFile | BackupTask | Webhook | Launch | Unknown => {
                PersonalData::None
            }
        }
    }

    /// The extracts whose person stands in a field. Joining two accounts changes these fields.
    pub fn person_fields(self) -> impl Iterator<Item = &'static Extract> {
        let extracts = if let PersonalData::Extracts(all) = self.personal_data() { all } else { &[] };
        extracts.iter().filter(|extract| extract.person.is_some())
    }

    /// Returns true if a person has such records of their own, which a removal deletes.
    pub fn goes_with_person(self) -> bool {
        match self.personal_data() {
            PersonalData::Extracts(extracts) => extracts.iter().any(|extract| extract.goes_with_person),
            PersonalData::WatchHistory => true,
            PersonalData::OfAddress | PersonalData::Internal | PersonalData::None => false,
        }
    }
}

const ACCOUNT: &[Extract] = &[
    by_key("account", ACCOUNT_FIELDS),
    Extract { each_of: Some("leads"), ..by_key("led-groups", &["group"]) },
    Extract { each_of: Some("platforms"), ..by_key("learning-platforms", &["platform", "subject"]) },
    Extract { each_of: Some("courses"), ..by_key("courses", &["collection", "teaches", "since", "opened"]) },
];
const ACCOUNT_FIELDS: &[&str] = &[
    "id",
    "name",
    "display_name",
    "role",
    "groups",
    "joined_at",
    "returned_at",
    "quota_bytes",
    "disabled",
    "created_at",
    "email",
    "pending_email",
    "mail_notices",
    "unsubscribed",
    "language",
    "provider_sign_in_at",
    "second_factor/enabled_at",
    "password_link/expires_at",
];
const SESSION: &[Extract] = &[by_key("sessions", &["created_at", "expires_at", "user_agent"])];
const TOKEN: &[Extract] = &[by_key("api-tokens", &["name", "scopes", "created_at", "expires_at"])];
const INVITATION: &[Extract] =
    &[by_field("invitations", "created_by", &["role", "groups", "uses", "created_at", "expires_at"])];
const VIDEO: &[Extract] = &[
    Extract { unless: Some("hand_in"), ..by_field("videos", "access/owner", VIDEO_FIELDS) },
    // The recipient can put remarks into the title and the description, which the sender may not see.
    by_field("handed-in", "hand_in/sender", HAND_IN_FIELDS),
    SHARES,
    links("guest-links", "links"),
    Extract { each_of: Some("loans"), ..by_field("loans", "lender", &["collection", "created_at"]) },
];
const HAND_IN_FIELDS: &[&str] =
    &["hand_in/from", "hand_in/assignment", "hand_in/len_bytes", "hand_in/file_name", "hand_in/title", "created_at"];
const VIDEO_FIELDS: &[&str] = &[
    "title",
    "description",
    "tags",
    "visibility",
    "state",
    "original/file_name",
    "original/len_bytes",
    "created_at",
    "recorded_at",
    "deleted_at",
    "broadcast/started_at",
];
const UPLOAD: &[Extract] = &[Extract {
    unless: Some("hand_in_link"),
    ..by_field("uploads", "owner", &["state", "offset_bytes", "touched_at", "expires_at"])
}];
const COLLECTION: &[Extract] = &[
    by_field("collections", "access/owner", &["title", "description", "visibility", "created_at"]),
    by_field("editor-of", "editors/users", &[]),
    SHARES,
    links("guest-links", "links"),
    links("hand-in-links", "hand_in_links"),
];
const STREAM: &[Extract] = &[
    by_field("streams", "access/owner", &["title", "visibility", "created_at"]),
    SHARES,
    links("guest-links", "links"),
];
const SHARES: Extract = by_field("shared-with-you", "access/users", &[]);
const SAVED: &[Extract] = &[
    by_key("saved", &["shortcuts", "pinned", "pinned_at", "notices_read_at"]),
    Extract { each_of: Some("follows"), ..by_key("followed-channels", &["channel", "since"]) },
];
const CHANNEL: &[Extract] = &[
    Extract { unless: Some("jpeg"), ..by_key("channel", &["handle", "former_handles", "name", "about", "created_at"]) },
    Extract { unless: Some("handle"), ..by_key("channel-picture", &["jpeg"]) },
];
const ATTENDANCE: &[Extract] = &[by_key("attendance", &["last_date", "parts", "finished", "versions"])];
const GRADE: &[Extract] = &[by_key("grades", &["collection", "video", "parts", "expires_at"])];
/// Feedback belongs to its hand-in, so the store does not count it among the comments that go with their author.
const COMMENT: &[Extract] = &[
    Extract {
        goes_with_person: true,
        ..by_field("comments", "author", &["video_id", "text", "at_ms", "private", "created_at"])
    },
    Extract {
        is_foreign_thread: true,
        ..by_field("feedback-for-you", "sender", &["video_id", "text", "at_ms", "created_at"])
    },
];
const LIKE: &[Extract] = &[Extract { unless: Some("expires_at"), ..by_key("likes", &["video_id", "at"]) }];
const REPORT: &[Extract] = &[by_key("reports", &["video_id", "comment_id", "message", "created_at"])];
const ACTIVITY: &[Extract] = &[
    // The detail of such a change may name another person.
    by_field("changes-by-you", "who_id", &["at", "kind", "event", "video_id", "collection_id", "stream_id"]),
    by_field("changes-about-you", "person_id", &["at", "kind", "event", "detail"]),
];

const fn by_key(file: &'static str, fields: &'static [&'static str]) -> Extract {
    Extract {
        file,
        each_of: None,
        person: None,
        unless: None,
        is_foreign_thread: false,
        goes_with_person: true,
        fields,
    }
}

const fn by_field(file: &'static str, person: &'static str, fields: &'static [&'static str]) -> Extract {
    Extract { person: Some(person), goes_with_person: false, ..by_key(file, fields) }
}

/// The name of a link often tells who has received it, so only its times are exported.
const fn links(file: &'static str, list: &'static str) -> Extract {
    Extract { each_of: Some(list), ..by_field(file, "created_by", &["created_at", "expires_at", "ended_at"]) }
}
