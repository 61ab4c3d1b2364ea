//! Connects an existing account to the identity provider.

use axum::{Extension, extract::State, response::IntoResponse};
use triton_api::{
    ProblemType, UserId,
    rest::account::{IdentityLink, User, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::RecordKey;

use crate::{
    Accounts, AuditDetail,
    identity::Admin,
    people::{end_access::end_sessions, users},
    records::{NameRecord, UserRecord},
};

/// Connect a person to the identity provider.
///
/// After a change of the provider, people get new accounts when they sign in. This request exchanges the identities of
/// the two accounts, so that the person gets their earlier one again. The sessions of both accounts end. Nothing else
/// moves, and no account is deleted.
#[utoipa::path(
    post, path = route::USER_IDENTITY, tag = "accounts", operation_id = "linkIdentity",
    params(("id" = UserId, Path, description = "The id of the account that the person keeps.")), request_body = IdentityLink,
    responses(
        (status = 200, description = "The person gets this account when they sign in with the identity provider.", body = User),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "One of the accounts does not exist."),
        (status = 409, description = "The accounts are the same, or the account `from` has no identity."),
    )
)]
pub(super) async fn link_identity(
    State(accounts): State<Accounts>,
    _: Admin,
    Path(id): Path<UserId>,
    Json(IdentityLink { from }): Json<IdentityLink>,
) -> Result<impl IntoResponse, ApiError> {
    if id == from {
        return Err(ApiError::new(ProblemType::Conflict, "Name two different accounts."));
    }
    let (user, other_name) = decide(accounts.journal(), || exchange_identities(&accounts, id, from)).await?;
    // Each session was begun with an identity that now belongs to the other account.
    end_sessions(&accounts, id).await?;
    end_sessions(&accounts, from).await?;
    Ok((Extension(AuditDetail::new(&other_name)), Json(accounts.view(&user).await?)))
}

/// Returns the person and the name of the other account, with the change.
async fn exchange_identities(
    accounts: &Accounts,
    id: UserId,
    from: UserId,
) -> Result<((UserRecord, String), Option<Change>), ApiError> {
    let kept = users::find(accounts, id).await?.ok_or_else(|| users::not_found(id))?;
    let other = users::find(accounts, from).await?.ok_or_else(|| users::not_found(from))?;
    let mut identities = accounts.identities_of(from).await?;
    if identities.is_empty() {
        let name = &other.value.name;
        let detail = format!(
            "The account {name} is not connected to the identity provider. Let the person sign in there, and name the \
             account that they get."
        );
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    // An invitation for either account admits the person without a claim.
    let user = UserRecord { needs_claim: kept.value.needs_claim && other.value.needs_claim, ..kept.value };
    let mut change = Change::new()
        .put(RecordKey::user(id), Expect::At(kept.revision), &user)?
        .require(RecordKey::user(from), Expect::At(other.revision));
    identities.extend(accounts.identities_of(id).await?);
    for (key, identity) in identities {
        let user_id = if identity.value.user_id == id { from } else { id };
        change = change.put(key, Expect::At(identity.revision), &NameRecord { user_id, ..identity.value })?;
    }
    Ok(((user, other.value.name), Some(change)))
}
