//! Counts people, and finds those with a role, an appointment or a course.

use serde::de::DeserializeOwned;
use sqlx::{QueryBuilder, Row as _, Sqlite};
use triton_api::{
    CollectionId, UserId,
    rest::{
        account::{GroupLeader, Role},
        mail::MailNotices,
        people::RoleCount,
    },
};
use triton_records::RecordKey;

use crate::store::{During, Store, StoreError, Stored, decode_row, library::json_list, projection::enum_name};

/// The people who have something in common.
#[derive(Debug, Clone, Copy)]
pub enum PeopleSet<'a> {
    /// The administrators who are not disabled.
    ActiveAdmins,
    /// These people, and the members of these groups.
    Named { users: &'a [UserId], groups: &'a [String] },
    /// The people with an appointment to this group, even if it is not in force.
    Appointed(&'a str),
    /// The people with an enrolment in the course of this collection.
    Enrolled(CollectionId),
}

/// A group that has members, even if all of them are disabled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GroupCount {
    pub name: String,
    /// The number of members who are not disabled.
    pub active: u32,
    /// True if a member has signed in with the identity provider.
    pub has_provider_members: bool,
}

impl Store {
    /// The number of people. This reads a single row.
    pub async fn people_count(&self) -> Result<u32, StoreError> {
        let query = sqlx::query_scalar("SELECT value FROM meta WHERE name = 'people'");
        query.fetch_one(&self.readers).await.during("counting people")
    }

    /// The e-mail address and the user name of each account that has one of these addresses, in any case. This reads all people.
    pub async fn names_with_addresses(&self, addresses: &[&str]) -> Result<Vec<(String, String)>, StoreError> {
        let query = sqlx::query_as(
            "SELECT value ->> 'email', value ->> 'name' FROM records
             WHERE key > 'user/' AND key < 'user0' AND lower(value ->> 'email') IN (SELECT lower(j.value) FROM json_each(?) j)",
        );
        query.bind(json_list(addresses)).fetch_all(&self.readers).await.during("looking for people with an address")
    }

    /// The records of some people, sorted by display name.
    pub async fn people_in<T: DeserializeOwned>(&self, set: PeopleSet<'_>) -> Result<Vec<Stored<T>>, StoreError> {
        let mut query = QueryBuilder::<Sqlite>::new(
            "SELECT r.key, r.revision, r.value FROM people p NOT INDEXED CROSS JOIN records r ON r.key = 'user/' || p.id
             WHERE p.row_id IN (",
        );
        match set {
            PeopleSet::ActiveAdmins => {
                query.push("SELECT row_id FROM people INDEXED BY active_admins WHERE role = 'admin' AND is_active")
            }
            PeopleSet::Named { users, groups } => query
                .push("SELECT row_id FROM people WHERE id IN (SELECT value FROM json_each(")
                .push_bind(json_list(users))
                .push(")) UNION ALL SELECT person FROM group_members WHERE name IN (SELECT value FROM json_each(")
                .push_bind(json_list(groups))
                .push("))"),
            PeopleSet::Appointed(group) => {
                query.push("SELECT person FROM group_leaders WHERE name = ").push_bind(group)
            }
            PeopleSet::Enrolled(id) => {
                query.push("SELECT person FROM enrolments WHERE collection = ").push_bind(id.to_string())
            }
        };
        query.push(") ORDER BY p.position");
        let rows = query.build().fetch_all(&self.readers).await.during("looking for people")?;
        Ok(rows.iter().filter_map(decode_row).map(|(_, stored)| stored).collect())
    }

    /// The records that reserve a person's user name, and their identities at the identity provider.
    pub async fn reservations_of<T: DeserializeOwned>(
        &self,
        person: UserId,
    ) -> Result<Vec<(RecordKey, Stored<T>)>, StoreError> {
        let query = sqlx::query(
            "SELECT key, revision, value FROM records INDEXED BY reservations_by_person
             WHERE substr(key, 1, 9) IN ('identity/', 'user-name')
               AND CASE WHEN json_valid(value) THEN json_extract(value, '$.user_id') END = ?",
        );
        let rows = query.bind(person.to_string()).fetch_all(&self.readers).await;
        Ok(rows.during("looking for the names of a person")?.iter().filter_map(decode_row).collect())
    }

    /// All groups with members.
    pub async fn group_counts(&self) -> Result<Vec<GroupCount>, StoreError> {
        let query = sqlx::query("SELECT name, active, from_provider > 0 FROM group_counts");
        let rows = query.fetch_all(&self.readers).await.during("listing groups")?;
        let counts = rows.iter().map(|row| GroupCount {
            name: row.get(0),
            active: row.get(1),
            has_provider_members: row.get(2),
        });
        Ok(counts.collect())
    }

    /// The groups among these that have a member with the role viewer, in the same order.
    pub async fn groups_with_viewers(&self, groups: &[String]) -> Result<Vec<String>, StoreError> {
        let query = sqlx::query_scalar(
            "SELECT g.name FROM json_each(?) j CROSS JOIN group_counts g ON g.name = j.value WHERE g.viewers > 0
             ORDER BY j.key",
        );
        query.bind(json_list(groups)).fetch_all(&self.readers).await.during("looking for groups with viewers")
    }

    /// The appointments that are in force, each with its group, sorted by the leader's display name.
    pub async fn group_leaders(&self) -> Result<Vec<(String, GroupLeader)>, StoreError> {
        let query = sqlx::query(
            "SELECT l.name, p.name, p.display_name FROM group_leaders l CROSS JOIN people p ON p.row_id = l.person
             WHERE p.is_active AND p.role <> 'viewer' ORDER BY p.position",
        );
        let rows = query.fetch_all(&self.readers).await.during("listing the leaders of groups")?;
        Ok(rows.iter().map(|row| (row.get(0), GroupLeader { name: row.get(1), display_name: row.get(2) })).collect())
    }

    /// The active people who have an address and have made this choice, each with true if they are a viewer.
    pub async fn mail_readers(&self, choice: MailNotices) -> Result<Vec<(UserId, bool)>, StoreError> {
        let query = sqlx::query("SELECT id, role = 'viewer' FROM people WHERE mail_notices = ? AND is_active");
        let rows = query.bind(enum_name(&choice)).fetch_all(&self.readers).await;
        let rows = rows.during("looking for people who want mail")?;
        Ok(rows.iter().filter_map(|row| Some((row.get::<&str, _>(0).parse().ok()?, row.get(1)))).collect())
    }

    /// Counts the active people with a role. This reads the rows of all people.
    pub async fn role_count(&self, role: Role) -> Result<RoleCount, StoreError> {
        let query = sqlx::query(
            "SELECT count(*) FILTER (WHERE has_password), count(*) FILTER (WHERE has_password AND has_second_factor),
                    count(*) FILTER (WHERE NOT has_password AND EXISTS (
                        SELECT 1 FROM records WHERE key = 'user/' || people.id AND value ->> 'password_link' IS NOT NULL))
             FROM people NOT INDEXED WHERE role = ? AND is_active",
        );
        let row = query.bind(enum_name(&role)).fetch_one(&self.readers).await.during("counting a role")?;
        Ok(RoleCount {
            role,
            with_password: row.get(0),
            with_second_factor: row.get(1),
            with_password_link: row.get(2),
        })
    }
}
