//! The SQL conditions for the people whom the notices and questions of a video or a collection reach.
//!
//! The owner answers for a video, and its owner and editors for a collection. Only active people who may edit count. A video
//! without such an owner falls to its home, and a collection without such people to the administrators.

use sqlx::{QueryBuilder, Sqlite};

use super::list_viewer::ListViewer;

/// Completes a query over `people p`.
const IS_ACTIVE: &str = "p.is_active AND p.role <> 'viewer'";

impl ListViewer {
    /// Adds the condition that this person answers for the collection whose id is in `column`.
    pub(in crate::store) fn push_answers_for_collection(&self, query: &mut QueryBuilder<Sqlite>, column: &str) {
        self.push_edits(query.push("("), column);
        if matches!(self, Self::Person { is_admin: true, .. }) {
            query.push(format_args!(
                " OR NOT EXISTS (SELECT 1 FROM collection_shares s WHERE s.collection = {column} AND s.role = 'editor' AND
                   CASE substr(s.principal, 1, 2)
                   WHEN 'u:' THEN EXISTS (SELECT 1 FROM people p WHERE p.id = substr(s.principal, 3) AND {IS_ACTIVE})
                   WHEN 'g:' THEN EXISTS (SELECT 1 FROM group_members m
                                          WHERE m.name = substr(s.principal, 3) AND m.is_active AND NOT m.is_viewer)
                   ELSE EXISTS (SELECT 1 FROM enrolments e CROSS JOIN people p ON p.row_id = e.person
                                CROSS JOIN records u ON u.key = 'user/' || p.id, json_each(u.value, '$.courses') course
                                WHERE e.collection = s.collection AND {IS_ACTIVE}
                                  AND course.value ->> 'collection' = s.collection AND course.value ->> 'teaches')
                   END)"
            ));
        }
        query.push(")");
    }

    /// Adds the condition that this person answers for the video `v`. One without an owner belongs to the administrators.
    pub(in crate::store) fn push_answers_for_video(&self, query: &mut QueryBuilder<Sqlite>) {
        let Self::Person { id, is_admin, .. } = self else {
            query.push("FALSE");
            return;
        };
        query.push("CASE WHEN v.owner IS NULL THEN ").push_bind(*is_admin);
        query.push(format_args!(
            " WHEN EXISTS (SELECT 1 FROM people p WHERE p.id = v.owner AND {IS_ACTIVE}) THEN v.owner = "
        ));
        self.push_answers_for_collection(query.push_bind(id.to_string()).push(" ELSE "), "v.collection");
        query.push(" END");
    }

    /// Adds the condition that the collection in `column` names this person as its owner or as an editor.
    pub(in crate::store) fn push_edits(&self, query: &mut QueryBuilder<Sqlite>, column: &str) {
        query.push(format_args!(
            "{column} IN (SELECT collection FROM collection_shares
                          WHERE role = 'editor' AND principal IN (SELECT value FROM json_each("
        ));
        query.push_bind(self.principals()).push(")))");
    }
}
