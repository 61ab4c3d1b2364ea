//! The callers who may look after the members of a group.

use axum::extract::FromRequestParts;
use http::request::Parts;
use serde::de::DeserializeOwned;
use triton_api::{ProblemType, RecordKind, UserId};
use triton_http::ApiError;
use triton_metadata::store::StoreError;
use triton_records::{CollectionRecord, StreamRecord, VideoRecord};

use crate::{
    Accounts, Action, Identity, may, may_collection, may_manage_stream,
    records::{Appointment, UserRecord},
};

/// The number of records of a kind that are checked for a password link. A person with more needs an administrator.
const NAMING_RECORDS_MAX: u32 = 1_000;

/// An administrator, or the leader of at least one group. As an extractor, it refuses everybody else before the body is
/// read.
#[derive(Debug, Clone)]
pub(crate) enum GroupAuthority {
    Admin,
    Leader(Vec<Appointment>),
}

impl GroupAuthority {
    /// Checks that the caller may look after this group. Administrators need no appointment.
    pub(crate) fn over_group(&self, group: &str) -> Result<Option<&Appointment>, ApiError> {
        self.find(|appointment| appointment.group == group, "You do not lead this group.")
    }

    /// Checks that the caller may help the person with their password. Leaders do not learn if the person exists.
    pub(crate) fn over_password(&self, person: Option<&UserRecord>) -> Result<Option<&Appointment>, ApiError> {
        let groups = person.filter(|person| person.allows_link_of_leader()).map(|person| &person.groups);
        self.find(
            |appointment| groups.is_some_and(|groups| groups.contains(&appointment.group)),
            "You can create password links only for viewers who have a password and are in a group that you lead.",
        )
    }

    fn find(&self, fits: impl Fn(&Appointment) -> bool, refusal: &str) -> Result<Option<&Appointment>, ApiError> {
        let Self::Leader(appointments) = self else { return Ok(None) };
        let found = appointments.iter().find(|appointment| fits(appointment));
        found.map(Some).ok_or_else(|| ApiError::new(ProblemType::Forbidden, refusal))
    }
}

impl Accounts {
    /// Returns true if a leader may see the person's password link. The link opens the account, so the account must reach
    /// nothing that the leader is not in charge of.
    pub(crate) async fn is_only_led_by(&self, person: &UserRecord, leader: Option<UserId>) -> Result<bool, StoreError> {
        let Some(leader) = leader else { return Ok(false) };
        let Some(record) = self.user(leader).await? else { return Ok(false) };
        let leads_all_groups = person.groups.iter().all(|group| record.appointment_to(group).is_some());
        if !leads_all_groups || !person.courses.is_empty() {
            return Ok(false);
        }
        let Some(leader) = self.identity_of(leader).await? else { return Ok(false) };
        self.manages_all_that_name(&leader, person.id).await
    }

    /// Covers everything that is shared with the person by name, and everything that they own or have handed in.
    async fn manages_all_that_name(&self, leader: &Identity, person: UserId) -> Result<bool, StoreError> {
        let now = self.now();
        let Some(collections) = self.all_naming::<CollectionRecord>(RecordKind::Collection, person).await? else {
            return Ok(false);
        };
        let Some(streams) = self.all_naming::<StreamRecord>(RecordKind::Stream, person).await? else {
            return Ok(false);
        };
        let Some(videos) = self.all_naming::<VideoRecord>(RecordKind::Video, person).await? else { return Ok(false) };
        for video in &videos {
            let home = self.store().home_of(video).await?;
            if !may(leader, Action::Manage, video, home.as_ref(), now) {
                return Ok(false);
            }
        }
        Ok(collections.iter().all(|collection| may_collection(leader, Action::Manage, collection, now))
            && streams.iter().all(|stream| may_manage_stream(leader, stream, now)))
    }

    /// The records that name a person. `None` if there are too many, or if one of them cannot be read.
    async fn all_naming<T: DeserializeOwned>(
        &self,
        kind: RecordKind,
        person: UserId,
    ) -> Result<Option<Vec<T>>, StoreError> {
        let records = self.store().records_naming(kind, person, None, NAMING_RECORDS_MAX + 1).await?;
        if records.len() > NAMING_RECORDS_MAX as usize {
            return Ok(None);
        }
        Ok(records.into_iter().map(|(_, record)| serde_json::from_value(record).ok()).collect())
    }

    /// Returns true if the person's password link opens the account now. They may have gained access since a leader made it.
    pub(crate) async fn password_link_opens(&self, person: &UserRecord) -> Result<bool, StoreError> {
        if !self.password_link_works(person).await? {
            return Ok(false);
        }
        match &person.password_link {
            Some(link) if link.appointment.is_some() => self.is_only_led_by(person, link.created_by).await,
            _ => Ok(true),
        }
    }
}

impl FromRequestParts<Accounts> for GroupAuthority {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, accounts: &Accounts) -> Result<Self, ApiError> {
        let identity = Identity::from_request_parts(parts, accounts).await?;
        if identity.is_admin() {
            return Ok(Self::Admin);
        }
        let user = match identity.user_id() {
            Some(id) => accounts.user(id).await?,
            None => None,
        };
        let appointments = user.map_or_default(|user| user.appointments().to_vec());
        if appointments.is_empty() {
            return Err(identity.refusal("Only administrators and the leaders of a group may do this."));
        }
        // The links of a leader open accounts, so a token for videos is not enough.
        identity.require_full_access()?;
        Ok(Self::Leader(appointments))
    }
}
