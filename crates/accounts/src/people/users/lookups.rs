//! Finds some people without reading all of them.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use triton_api::{
    CollectionId, Page, RecordKind, UserId,
    rest::{
        account::Role,
        people::{PAGE_PEOPLE_MAX, PeoplePaging},
        video::SharedWith,
    },
};
use triton_http::ApiError;
use triton_metadata::store::{PeopleListing, PeopleScope, PeopleSet, StoreError, Stored};
use triton_records::{People, RecordKey};

use crate::{
    Accounts,
    records::{NameRecord, UserRecord},
};

impl Accounts {
    /// All people whose accounts are not disabled, sorted by name.
    pub async fn active_users(&self) -> Result<Vec<UserRecord>, StoreError> {
        let listing = PeopleListing { scope: PeopleScope::Active, ..PeopleListing::default() };
        Ok(self.store().people(&listing).await?.0)
    }

    /// These people and the members of these groups, sorted by name. Disabled accounts are included.
    pub async fn people_among(&self, users: &[UserId], groups: &[String]) -> Result<Vec<UserRecord>, StoreError> {
        self.people_in(PeopleSet::Named { users, groups }).await
    }

    /// The people with an enrolment in the course of this collection, sorted by name. Disabled accounts are included.
    pub async fn people_of_course(&self, id: CollectionId) -> Result<Vec<UserRecord>, StoreError> {
        self.people_in(PeopleSet::Enrolled(id)).await
    }

    /// The people among these who have the role viewer, and the groups with such members.
    pub async fn viewers_among(&self, people: &People) -> Result<SharedWith, StoreError> {
        if *people == People::default() {
            return Ok(SharedWith { users: Vec::new(), groups: Vec::new() });
        }
        let named = self.people_among(&people.users, &[]).await?.into_iter();
        let users = named.filter(|user| user.role == Role::Viewer).map(|user| user.name).collect();
        Ok(SharedWith { users, groups: self.store().groups_with_viewers(&people.groups).await? })
    }

    /// The members of a group, sorted by name. Disabled accounts are included.
    pub(crate) async fn members_of(&self, group: &str) -> Result<Vec<UserRecord>, StoreError> {
        self.people_among(&[], &[group.to_owned()]).await
    }

    pub(crate) async fn people_in(&self, set: PeopleSet<'_>) -> Result<Vec<UserRecord>, StoreError> {
        Ok(self.store().people_in::<UserRecord>(set).await?.into_iter().map(|user| user.value).collect())
    }

    /// An administrator who is not disabled, and not among these people.
    pub(crate) async fn admin_except(&self, ids: &[UserId]) -> Result<Option<Stored<UserRecord>>, StoreError> {
        let admins = self.store().people_in::<UserRecord>(PeopleSet::ActiveAdmins).await?;
        Ok(admins.into_iter().find(|admin| !ids.contains(&admin.value.id)))
    }

    /// The records that connect a person to the identity provider.
    pub(crate) async fn identities_of(&self, id: UserId) -> Result<Vec<(RecordKey, Stored<NameRecord>)>, StoreError> {
        let mut reserved = self.store().reservations_of::<NameRecord>(id).await?;
        reserved.retain(|(key, _)| key.kind() == RecordKind::Identity);
        Ok(reserved)
    }

    /// The page of a list that a request asks for. Without a limit, this is the whole list.
    pub(crate) async fn page_of_people(
        &self,
        mut listing: PeopleListing,
        paging: PeoplePaging,
    ) -> Result<Page<UserRecord>, ApiError> {
        if let Some(limit) = paging.limit {
            let cursor = URL_SAFE_NO_PAD.decode(paging.cursor.unwrap_or_default()).ok();
            let after = cursor.and_then(|bytes| String::from_utf8(bytes).ok());
            listing.after = after.ok_or_else(|| ApiError::bad_request("Take `cursor` from the previous page."))?;
            listing.limit = Some(limit.clamp(1, PAGE_PEOPLE_MAX));
        }
        let (items, last) = self.store().people(&listing).await?;
        Ok(Page { items, next_cursor: last.map(|position| URL_SAFE_NO_PAD.encode(position)) })
    }
}
