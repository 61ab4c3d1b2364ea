//! The SQL conditions for the videos that somebody finds in lists.

use jiff::Timestamp;
use sqlx::{QueryBuilder, Sqlite};
use triton_api::{CollectionId, UserId, VideoId};
use triton_records::{
    Enrolment,
    audience::{Memberships, Principal},
};

use super::{
    audience_rows::{course_principals, principals},
    json_list,
};

/// The person who asks for a list of videos.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum ListViewer {
    /// Everybody: public videos, and those in public collections.
    #[default]
    Public,
    /// A person who is signed in: also internal videos and collections, and private ones that are shared with the person.
    Person {
        /// The person.
        id: UserId,
        /// The groups of the person.
        groups: Vec<String>,
        /// Also list the unlisted and private videos that the person owns, or whose home the person edits.
        own: bool,
        /// Also list other people's videos that are being uploaded, have failed or are withheld.
        is_admin: bool,
        /// True if the person's role permits editing collections.
        can_edit: bool,
        /// The person's ties to learning platforms.
        learning: Learning,
        /// Decides if the person waits for a pending edit.
        memberships: Memberships,
    },
    /// A person who asks only for their own videos.
    Owner(UserId),
    /// An administrator who asks for their own videos, and for those without an owner.
    OwnerOrNobody(UserId),
    /// The same, and also the videos of deleted people.
    OwnerOrHeir(UserId),
    /// An administrator who asks for all videos.
    Administrator,
    /// Exactly these videos. The caller has decided who may see them.
    Chosen(Vec<VideoId>),
}

/// The ways in which learning platforms widen and narrow the rights of a person.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Learning {
    pub courses: Vec<Enrolment>,
    /// True if the person does not count as "Everyone with an account".
    pub is_outsider: bool,
    /// The course of the launch that began the session. Shares and other courses admit the person to nothing then. Only the
    /// videos that they manage remain.
    pub only: Option<CollectionId>,
}

impl Learning {
    /// Returns true if the session may use this collection.
    pub fn reaches(&self, collection: CollectionId) -> bool {
        self.only.is_none_or(|only| only == collection)
    }

    pub fn enrolment(&self, collection: CollectionId) -> Option<&Enrolment> {
        self.courses.iter().find(|course| course.collection == collection)
    }

    /// Returns true if the person has opened the link to this video in this course.
    pub fn has_opened(&self, course: CollectionId, video: VideoId) -> bool {
        self.enrolment(course).is_some_and(|one| one.opened.contains_key(&video))
    }
}

/// The number of videos for which a query evaluates the condition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::store) enum Candidates {
    /// SQLite looks up the shares of each video.
    Few,
    /// SQLite first collects everything that is shared with the person.
    Many,
}

impl ListViewer {
    /// Adds the condition to a query over `videos v`, so that SQLite applies it before it counts and sorts. It lists only
    /// what [`triton_records::audience`] admits, and less: unlisted videos, and those that are reached
    /// only through an unlisted collection, appear only for the people in charge of them. The editors of a borrower find
    /// its lent videos only there.
    pub(in crate::store) fn restrict(&self, query: &mut QueryBuilder<Sqlite>, candidates: Candidates, now: Timestamp) {
        let mut condition = Condition::new(self, query, candidates, now);
        // The plus signs keep SQLite from collecting and sorting the videos of each visibility. It is faster to read
        // them in the order of the list.
        match self {
            Self::Public => {
                condition.query.push(" AND (+v.visibility = 'public' OR (+v.visibility <> 'unlisted' AND (");
                self.push_is_available(condition.is_in_found_collection().push("))) AND "), &[], now);
            }
            Self::Person { id, own, is_admin, can_edit, learning, .. } => {
                condition.query.push(if learning.is_outsider {
                    " AND (((+v.visibility = 'public' OR (+v.visibility IN ('private', 'internal') AND ("
                } else {
                    " AND (((+v.visibility IN ('public', 'internal') OR (+v.visibility = 'private' AND ("
                });
                condition.is_in_found_collection().push(" OR ");
                condition.is_shared().push(")))");
                if !is_admin {
                    self.push_is_available(condition.query.push(" AND ("), &[], now).push(" OR ");
                    condition.is_in_charge(*id, *can_edit).push(")");
                }
                condition.query.push(")");
                if *own {
                    condition.query.push(" OR ");
                    condition.is_in_charge(*id, *can_edit);
                }
                condition.query.push(")");
            }
            Self::Owner(id) => {
                condition.query.push(" AND v.owner = ").push_bind(id.to_string());
            }
            Self::OwnerOrNobody(id) => {
                condition.query.push(" AND (v.owner IS NULL OR v.owner = ").push_bind(id.to_string()).push(")");
            }
            Self::OwnerOrHeir(id) => {
                condition.query.push(" AND (v.owner = ").push_bind(id.to_string());
                condition.query.push(" OR NOT EXISTS (SELECT 1 FROM records u WHERE u.key = 'user/' || v.owner))");
            }
            Self::Administrator => {}
            Self::Chosen(ids) => {
                condition
                    .query
                    .push(" AND +v.id IN (SELECT value FROM json_each(")
                    .push_bind(json_list(ids))
                    .push("))");
            }
        }
    }

    /// Like [`Self::restrict`], but a person gets only the videos that they own, or whose home they edit.
    pub(in crate::store) fn restrict_to_managed(&self, query: &mut QueryBuilder<Sqlite>, now: Timestamp) {
        let Self::Person { id, can_edit, .. } = self else { return self.restrict(query, Candidates::Few, now) };
        query.push(" AND (");
        Condition::new(self, query, Candidates::Few, now).is_in_charge(*id, *can_edit).push(")");
    }

    /// Adds a query for the rows of all videos that [`Self::restrict`] may let pass. It reads only indexes, and may name a video twice.
    pub(in crate::store) fn push_reachable(&self, query: &mut QueryBuilder<Sqlite>) {
        const NAMED: &str = "WHERE s.principal IN (SELECT value FROM json_each(";
        query.push("SELECT row_id FROM videos WHERE visibility = 'public'");
        if let Self::Person { id, .. } = self {
            query.push(" UNION ALL SELECT row_id FROM videos WHERE visibility = 'internal'");
            query.push(" UNION ALL SELECT row_id FROM videos WHERE owner = ").push_bind(id.to_string());
        }
        // A launch narrows the shares of a person, but not the homes that they edit.
        let mut names = self.editor_names();
        names.push(Principal::Everyone.name());
        names.extend(matches!(self, Self::Person { .. }).then(|| Principal::Accounts.name()));
        for rows in [
            "s.video FROM video_shares s",
            "o.row_id FROM collection_shares s CROSS JOIN videos o ON o.collection = s.collection",
            "l.video FROM collection_shares s CROSS JOIN video_loans l ON l.collection = s.collection",
        ] {
            query.push(format_args!(" UNION ALL SELECT {rows} {NAMED}")).push_bind(json_list(&names)).push("))");
        }
    }

    /// Adds the condition that a video is ready for its audience and within its own times, and that the viewer does not wait for
    /// an edit. `ways` names the guest link or the address with which they came.
    pub(super) fn push_is_available<'q>(
        &self,
        query: &'q mut QueryBuilder<Sqlite>,
        ways: &[String],
        now: Timestamp,
    ) -> &'q mut QueryBuilder<Sqlite> {
        let everybody = Principal::Everyone.name();
        let mut names: Vec<(&str, i64)> = ways.iter().chain([&everybody]).map(|name| (name.as_str(), 0)).collect();
        let is_outsider = matches!(self, Self::Person { learning, .. } if learning.is_outsider);
        if let Self::Person { memberships, .. } = self {
            names.extend(memberships.iter(is_outsider));
        }
        let now_ms = now.as_millisecond();
        query.push("(v.listed_from_ms <= ").push_bind(now_ms).push(" AND v.listed_until_ms > ").push_bind(now_ms);
        query.push(
            " AND +v.row_id NOT IN (SELECT f.video FROM former_audiences f WHERE NOT EXISTS (SELECT 1 FROM json_each(",
        );
        query.push_bind(serde_json::to_string(&names).unwrap_or_default()).push(
            ") m WHERE m.value ->> 1 <= f.since_ms AND m.value ->> 0 IN (
                 SELECT value ->> 0 FROM json_each(f.principals) WHERE value ->> 1 > ",
        );
        query.push_bind(now_ms).push(" AND NOT (value ->> 2 AND ").push_bind(is_outsider).push(")))))")
    }

    /// All names that stand for the person in the tables of shares, as a JSON array.
    pub(in crate::store) fn principals(&self) -> String {
        match self {
            Self::Person { id, groups, learning, .. } => {
                let ids = [*id];
                let named = principals(&ids, groups).filter(|_| learning.only.is_none());
                let courses = learning.courses.iter().filter(|course| learning.reaches(course.collection));
                let open = [Some(Principal::Everyone), (!learning.is_outsider).then_some(Principal::Accounts)];
                json_list(
                    named.chain(course_principals(courses)).chain(open.into_iter().flatten().map(Principal::name)),
                )
            }
            _ => json_list([Principal::Everyone.name()]),
        }
    }

    /// Adds the condition that the viewer has opened the link to the video `v` in the collection with the id `course`. The
    /// collection must still stand for a course, and so admit its learners.
    pub(super) fn push_has_opened(&self, query: &mut QueryBuilder<Sqlite>, course: &str) {
        let mut names = Vec::new();
        if let Self::Person { learning, .. } = self {
            for one in learning.courses.iter().filter(|one| learning.reaches(one.collection)) {
                names.extend(one.opened.keys().map(|video| Principal::Openers(one.collection, *video).name()));
            }
        }
        query.push(format_args!("('o:' || {course} || ':' || v.id IN (SELECT value FROM json_each("));
        query.push_bind(json_list(names)).push(format_args!(
            ")) AND EXISTS (SELECT 1 FROM collection_shares s WHERE s.collection = {course} AND s.principal = 'l:' || {course}))"
        ));
    }

    /// The names under which the person edits the homes of videos. A launch does not narrow them.
    fn editor_names(&self) -> Vec<String> {
        let Self::Person { id, groups, learning, .. } = self else { return Vec::new() };
        principals(&[*id], groups).chain(course_principals(&learning.courses)).collect()
    }
}

struct Condition<'a> {
    query: &'a mut QueryBuilder<Sqlite>,
    candidates: Candidates,
    viewer: &'a ListViewer,
    principals: String,
    now_ms: i64,
}

impl<'a> Condition<'a> {
    fn new(
        viewer: &'a ListViewer,
        query: &'a mut QueryBuilder<Sqlite>,
        candidates: Candidates,
        now: Timestamp,
    ) -> Self {
        Self { query, candidates, viewer, principals: viewer.principals(), now_ms: now.as_millisecond() }
    }

    fn is_in_charge(&mut self, id: UserId, can_edit: bool) -> &mut QueryBuilder<Sqlite> {
        if !can_edit && matches!(self.viewer, ListViewer::Person { learning: Learning { only: Some(_), .. }, .. }) {
            return self.query.push("FALSE");
        }
        self.query.push("+v.owner = ").push_bind(id.to_string());
        if can_edit {
            self.query.push(" OR ");
            let rows = "collection_shares s WHERE s.role = 'editor' AND";
            self.has_row("v.collection", "s.collection", rows, json_list(self.viewer.editor_names())).push(")");
        }
        self.query
    }

    /// True if the person is in the audience of the home, or of a borrower.
    fn is_in_found_collection(&mut self) -> &mut QueryBuilder<Sqlite> {
        self.is_finder("v.collection");
        // Collecting all lent videos of a teacher would take longer than a page of a list. So SQLite looks up the loans of each
        // video, unless the person finds no borrower at all. It evaluates that only once.
        self.query.push(" OR (");
        if self.candidates == Candidates::Many {
            self.query.push(
                "EXISTS (SELECT 1 FROM collection_shares s CROSS JOIN video_loans l ON l.collection = s.collection
                         WHERE s.role = 'finder' AND s.principal IN (SELECT value FROM json_each(",
            );
            self.query.push_bind(self.principals.clone()).push("))) AND ");
        }
        self.query.push("v.is_lent AND EXISTS (SELECT 1 FROM video_loans l WHERE l.video = v.row_id AND l.from_ms <= ");
        self.query.push_bind(self.now_ms).push(" AND ");
        self.is_finder("l.collection").push(" AND (NOT l.needs_launch OR ");
        self.viewer.push_has_opened(self.query, "l.collection");
        self.query.push(")))")
    }

    fn is_finder(&mut self, collection: &str) -> &mut QueryBuilder<Sqlite> {
        let now_ms = self.now_ms;
        self.has_row(
            collection,
            "s.collection",
            "collection_shares s WHERE s.role = 'finder' AND",
            self.principals.clone(),
        );
        self.query.push(" AND s.until_ms > ").push_bind(now_ms).push(")")
    }

    fn is_shared(&mut self) -> &mut QueryBuilder<Sqlite> {
        self.has_row("v.row_id", "s.video", "video_shares s WHERE", self.principals.clone()).push(")")
    }

    /// True if `rows` has `value` in `column` for one of these principals. The caller may add conditions, and closes
    /// the bracket.
    fn has_row(&mut self, value: &str, column: &str, rows: &str, principals: String) -> &mut QueryBuilder<Sqlite> {
        match self.candidates {
            Candidates::Few => self.query.push(format_args!("EXISTS (SELECT 1 FROM {rows} {column} = {value} AND +")),
            Candidates::Many => self.query.push(format_args!("+{value} IN (SELECT {column} FROM {rows} ")),
        };
        self.query.push("s.principal IN (SELECT value FROM json_each(").push_bind(principals).push("))")
    }
}
