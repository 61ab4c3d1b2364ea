//! The callers who may look after the members of a group.

use axum::extract::FromRequestParts;
use http::request::Parts;
use triton_api::ProblemType;
use triton_http::ApiError;

use crate::{
    Accounts, Identity,
    records::{Appointment, UserRecord},
};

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

    /// Checks that the caller may create a password link. Leaders do not learn if the person exists.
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
