//! The API for the requests of visitors for an account.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode};
use serde::de::IgnoredAny;
use triton_api::{
    AccountRequestId, Page,
    rest::{
        account::{Invitation, NewInvitation, Role},
        activity::ActivityKind,
        taking_part::{AccountRequest, NewAccountRequest, Requester, route},
    },
};
use triton_http::{
    ApiError, ClientAddress,
    request::extract::{Json, Path},
};
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;

use super::invitation_routes;
use crate::{Accounts, Identity, NotedChange, Unaudited, identity::group_authority::GroupAuthority};

/// Ask for an account.
///
/// If an administrator approves the request, the address gets an invitation. The answer does not tell if the address has an
/// account or a request already.
#[utoipa::path(
    post, path = route::ACCOUNT_REQUESTS, tag = "accounts", operation_id = "requestAccount", request_body = NewAccountRequest,
    responses(
        (status = 202, description = "The request waits for an administrator."),
        (status = 403, description = "This site takes no requests."),
        (status = 409, description = "10 requests from your address are waiting, or 200 in all."),
        (status = 422, description = "The name, the address or the message is not allowed."),
        (status = 429, description = "Within an hour, 5 requests have come from your address, or 50 in all."),
    )
)]
pub(super) async fn create(
    State(accounts): State<Accounts>,
    client: ClientAddress,
    Json(new): Json<NewAccountRequest>,
) -> Result<impl IntoResponse, ApiError> {
    accounts.request_account(client, new).await?;
    Ok((Extension(Unaudited), StatusCode::ACCEPTED))
}

/// List the requests for accounts.
#[utoipa::path(
    get, path = route::ACCOUNT_REQUESTS, tag = "accounts", operation_id = "listAccountRequests",
    responses(
        (status = 200, description = "The requests on one page, the oldest first.", body = Page<AccountRequest>),
        (status = 403, description = "Only administrators can do this."),
    )
)]
pub(super) async fn list(
    State(accounts): State<Accounts>,
    caller: Identity,
) -> Result<Json<Page<AccountRequest>>, ApiError> {
    caller.require_admin()?;
    let mut items = accounts.account_requests().await?;
    let addresses: Vec<&str> = items.iter().map(|request| request.email.as_str()).collect();
    let known = accounts.store().names_with_addresses(&addresses).await?;
    for request in &mut items {
        let account = known.iter().find(|(address, _)| address.eq_ignore_ascii_case(&request.email));
        request.existing_account = account.map(|(_, name)| name.clone());
    }
    Ok(Json(Page { items, next_cursor: None }))
}

/// Approve a request for an account.
///
/// It becomes the invitation of a viewer, who can watch everything that is shared with everyone with an account. If the
/// invitation has no `email`, this site sends no mail: send its `url` yourself. The list of invitations keeps the visitor's
/// name and address in `requester`, and tells in `mail_state` if the mail has gone out.
#[utoipa::path(
    post, path = route::APPROVAL, tag = "accounts", operation_id = "approveAccountRequest",
    params(("id" = AccountRequestId, Path, description = "The id of the request.")),
    responses(
        (status = 201, description = "The invitation.", body = Invitation),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The request does not exist."),
        (status = 409, description = "There are too many open invitations."),
    )
)]
pub(super) async fn approve(
    State(accounts): State<Accounts>,
    caller: Identity,
    id: Result<Path<AccountRequestId>, ApiError>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, ApiError> {
    caller.require_admin()?;
    let (request, deletion) = find(&accounts, id?.0).await?;
    let email = accounts.sends_mail().then(|| request.email.clone());
    let requester = Some(Requester { name: request.name, email: request.email });
    let new = NewInvitation { role: Role::Viewer, groups: Vec::new(), expires_at: None, uses_max: None, email };
    let record =
        invitation_routes::invite(&accounts, &GroupAuthority::Admin, &caller, new, requester, deletion).await?;
    let noted = NotedChange::of_people("account-request-approved", None, None);
    accounts.note(&caller, vec![NotedChange { kind: ActivityKind::InvitationCreated, ..noted }]).await;
    Ok((StatusCode::CREATED, Extension(Unaudited), Json(invitation_routes::view(&accounts, &headers, &record).await?)))
}

/// Decline a request for an account.
///
/// The address gets no mail.
#[utoipa::path(
    delete, path = route::ACCOUNT_REQUEST, tag = "accounts", operation_id = "declineAccountRequest",
    params(("id" = AccountRequestId, Path, description = "The id of the request.")),
    responses(
        (status = 204, description = "The request is deleted."),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The request does not exist."),
    )
)]
pub(super) async fn decline(
    State(accounts): State<Accounts>,
    caller: Identity,
    id: Result<Path<AccountRequestId>, ApiError>,
) -> Result<StatusCode, ApiError> {
    caller.require_admin()?;
    let (_, deletion) = find(&accounts, id?.0).await?;
    accounts.journal().commit(deletion).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A request, and the change that deletes it. That fails if another administrator is quicker.
async fn find(accounts: &Accounts, id: AccountRequestId) -> Result<(AccountRequest, Change), ApiError> {
    let absent = || ApiError::not_found("There is no such request. Somebody may have answered it.");
    let request = accounts.account_requests().await?.into_iter().find(|request| request.id == id).ok_or_else(absent)?;
    let key = RecordKey::account_request(&request.email);
    let revision = accounts.store().get::<IgnoredAny>(&key).await?.ok_or_else(absent)?.revision;
    Ok((request, Change::new().delete(key, Expect::At(revision))))
}
