//! Lists people by name, and finds them by a part of a name or group.
//!
//! A search first reads a window of people in their order, which fills the page if the text is common. Otherwise, it
//! takes the candidates from the indexes, and sorts them.

use serde::de::DeserializeOwned;
use sqlx::{QueryBuilder, Row as _, Sqlite, sqlite::SqliteRow};

use super::runs;
use crate::store::{During, Store, StoreError, decode_row};

/// The number of people in the window.
const WINDOW: u32 = 2_000;

/// Selects people. The default selects everybody.
#[derive(Debug, Clone, Default)]
pub struct PeopleListing {
    /// A part of a name, in its folded form.
    pub text: String,
    pub group_match: GroupMatch,
    /// Lists only the members of this group.
    pub group: Option<String>,
    pub scope: PeopleScope,
    /// The position after which the list begins.
    pub after: String,
    pub limit: Option<u32>,
}

/// The groups whose members a text finds, beside the people who have it in their own names.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum GroupMatch {
    None,
    /// All groups with the text in their name.
    #[default]
    Part,
    /// The groups whose whole name is the text. If there are none, this is like `Part`.
    Exact,
}

/// The accounts that a list includes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum PeopleScope {
    #[default]
    All,
    /// Those that are not disabled.
    Active,
    /// Creators and administrators who are not disabled.
    Staff,
}

/// The rows that a query goes through.
#[derive(Clone, Copy)]
enum Source<'a> {
    Everybody,
    /// Everybody up to this position.
    Window(&'a str),
    Group(&'a str),
    Candidates,
}

/// A listing, with the text that it looks for in the column `groups`.
struct Search<'a> {
    store: &'a Store,
    listing: &'a PeopleListing,
    in_groups: Option<String>,
}

impl Store {
    /// The records of people, sorted by display name. If more follow, also the position of the last one.
    pub async fn people<T: DeserializeOwned>(
        &self,
        listing: &PeopleListing,
    ) -> Result<(Vec<T>, Option<String>), StoreError> {
        let mut rows = self.rows_of_people(listing).await?;
        let has_more = overflows(&rows, listing);
        rows.truncate(rows.len() - usize::from(has_more));
        let last = rows.last().filter(|_| has_more).map(|row| row.get(3));
        Ok((rows.iter().filter_map(decode_row::<T>).map(|(_, stored)| stored.value).collect(), last))
    }

    /// Returns at most one row more than the limit.
    async fn rows_of_people(&self, listing: &PeopleListing) -> Result<Vec<SqliteRow>, StoreError> {
        // No name has several lines, but the columns do.
        if listing.text.contains('\n') {
            return Ok(Vec::new());
        }
        let search = Search { store: self, listing, in_groups: self.text_in_groups(listing).await? };
        if let Some(group) = &listing.group
            && (listing.text.is_empty() || self.group_size(group).await? <= WINDOW)
        {
            return search.rows(Source::Group(group)).await;
        }
        let end = if listing.text.is_empty() { None } else { self.window_end(&listing.after).await? };
        let Some(end) = end else { return search.rows(Source::Everybody).await };
        let rows = search.rows(Source::Window(&end)).await?;
        if overflows(&rows, listing) { Ok(rows) } else { search.rows(Source::Candidates).await }
    }

    /// Returns `None` if the text finds no group.
    async fn text_in_groups(&self, listing: &PeopleListing) -> Result<Option<String>, StoreError> {
        let text = &listing.text;
        if text.is_empty() || listing.group_match == GroupMatch::None {
            return Ok(None);
        }
        let query = sqlx::query_scalar("SELECT max(folded = ?1) FROM group_counts WHERE instr(folded, ?1)");
        let has_exact: Option<bool> = query.bind(text).fetch_one(&self.readers).await.during("looking for groups")?;
        let wants_exact = listing.group_match == GroupMatch::Exact;
        Ok(has_exact.map(|has_exact| if has_exact && wants_exact { format!("\n{text}\n") } else { text.clone() }))
    }

    async fn group_size(&self, name: &str) -> Result<u32, StoreError> {
        let query = sqlx::query_scalar("SELECT ifnull((SELECT members FROM group_counts WHERE name = ?), 0)");
        query.bind(name).fetch_one(&self.readers).await.during("counting the members of a group")
    }

    /// Returns `None` if all remaining people fit into the window.
    async fn window_end(&self, after: &str) -> Result<Option<String>, StoreError> {
        let query =
            sqlx::query_scalar("SELECT position FROM people WHERE position > ? ORDER BY position LIMIT 1 OFFSET ?");
        query.bind(after).bind(WINDOW).fetch_optional(&self.readers).await.during("skipping people")
    }
}

fn overflows(rows: &[SqliteRow], listing: &PeopleListing) -> bool {
    listing.limit.is_some_and(|limit| rows.len() > limit as usize)
}

impl Search<'_> {
    async fn rows(&self, source: Source<'_>) -> Result<Vec<SqliteRow>, StoreError> {
        let mut query = self.query(source);
        query.build().fetch_all(&self.store.readers).await.during("listing people")
    }

    fn query(&self, source: Source<'_>) -> QueryBuilder<Sqlite> {
        let PeopleListing { text, group, scope, after, limit, .. } = self.listing;
        let mut query = QueryBuilder::new("SELECT r.key, r.revision, r.value, f.position FROM (SELECT p.position ");
        let position = self.push_source(&mut query, source);
        query.push(format_args!(" AND {position} > ")).push_bind(after);
        query.push(match scope {
            PeopleScope::All => "",
            PeopleScope::Active => " AND p.is_active",
            PeopleScope::Staff => " AND p.is_active AND p.role <> 'viewer'",
        });
        if !text.is_empty() {
            query.push(" AND (instr(p.names, ").push_bind(text);
            query.push(") OR instr(p.groups, ").push_bind(&self.in_groups).push("))");
        }
        if let Some(group) = group.as_ref().filter(|_| !matches!(source, Source::Group(_))) {
            query.push(" AND (SELECT 1 FROM group_members m WHERE m.position = p.position AND m.name = ");
            query.push_bind(group).push(")");
        }
        query.push(format_args!(" ORDER BY {position} LIMIT "));
        query.push_bind(limit.map_or(-1, |limit| i64::from(limit) + 1));
        query.push(") f CROSS JOIN records r ON r.key = 'user/' || substr(f.position, -22) ORDER BY f.position");
        query
    }

    /// Adds the tables and the first condition. Returns the column that orders the rows.
    fn push_source(&self, query: &mut QueryBuilder<Sqlite>, source: Source<'_>) -> &'static str {
        match source {
            Source::Everybody => query.push("FROM people p INDEXED BY people_in_order WHERE TRUE"),
            Source::Window(end) => {
                query.push("FROM people p INDEXED BY people_in_order WHERE p.position <= ").push_bind(end)
            }
            Source::Group(name) => {
                query.push("FROM group_members m CROSS JOIN people p ON p.row_id = m.person WHERE m.name = ");
                query.push_bind(name)
            }
            Source::Candidates => {
                query.push("FROM people p NOT INDEXED WHERE p.row_id IN (");
                if let Some(text) = &self.in_groups {
                    query.push("SELECT m.person FROM group_counts g CROSS JOIN group_members m ON m.name = g.name");
                    query.push(" WHERE instr(char(10) || g.folded || char(10), ").push_bind(text).push(") UNION ALL ");
                }
                query.push("SELECT rowid FROM people_search WHERE people_search MATCH ");
                query.push_bind(runs::query(&self.listing.text)).push(")")
            }
        };
        if matches!(source, Source::Group(_)) { "m.position" } else { "p.position" }
    }
}
