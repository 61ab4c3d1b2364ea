//! The API for API tokens, with which programs act for a person.

use axum::{extract::State, response::IntoResponse};
use http::{StatusCode, header::LOCATION};
use serde::de::IgnoredAny;
use triton_api::{
    Page, ProblemType, TokenId, UnknownFields,
    rest::account::{CreatedToken, NewToken, Scope, TOKEN_PREFIX, Token, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::RecordKey;

use crate::{Accounts, identity::SignedIn, people::names::checked_name, records::TokenRecord, secrets};

/// The maximum number of API tokens per person.
const TOKENS_MAX: u32 = 100;

/// List your API tokens.
#[utoipa::path(
    get, path = route::TOKENS, tag = "accounts", operation_id = "listTokens",
    responses(
        (status = 200, description = "The tokens, oldest first, without their secrets.", body = Page<Token>),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The request was sent with a token that has fewer scopes."),
    )
)]
pub(super) async fn list_tokens(
    State(accounts): State<Accounts>,
    SignedIn { id, identity }: SignedIn,
) -> Result<Json<Page<Token>>, ApiError> {
    identity.require_full_access()?;
    let prefix = RecordKey::tokens_prefix(id);
    let tokens = accounts.store().list::<TokenRecord>(&prefix, TOKENS_MAX).await?;
    Ok(Json(Page { items: tokens.iter().map(|(_, token)| token.value.view()).collect(), next_cursor: None }))
}

/// Create an API token.
///
/// Programs send it in the header `Authorization: Bearer tt_…` and then act for you, within the scopes of the token. The
/// answer is the only one that contains the secret. A new password ends all your tokens.
#[utoipa::path(
    post, path = route::TOKENS, tag = "accounts", operation_id = "createToken", request_body = NewToken,
    responses(
        (status = 201, description = "The token with its secret.", body = CreatedToken,
         headers(("location" = String, description = "The path of the token."))),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The request was sent with a token that has fewer scopes."),
        (status = 409, description = "You have too many tokens."),
        (status = 422, description = "The name, the scopes or the end are not allowed."),
    )
)]
pub(super) async fn create_token(
    State(accounts): State<Accounts>,
    SignedIn { id: user, identity }: SignedIn,
    Json(new): Json<NewToken>,
) -> Result<impl IntoResponse, ApiError> {
    identity.require_full_access()?;
    let unprocessable = |detail: &str| ApiError::new(ProblemType::Unprocessable, detail);
    let now = accounts.now();
    if new.expires_at.is_some_and(|expires_at| expires_at <= now) {
        return Err(unprocessable("`expires_at` is in the past."));
    }
    let scopes: Vec<Scope> = Scope::ALL.into_iter().filter(|scope| new.scopes.contains(scope)).collect();
    if scopes.is_empty() {
        return Err(unprocessable("Choose at least one scope: read, upload, manage or admin."));
    }
    let tokens = accounts.store().list::<TokenRecord>(&RecordKey::tokens_prefix(user), TOKENS_MAX).await?;
    if tokens.len() >= TOKENS_MAX as usize {
        let detail = format!("You have {TOKENS_MAX} tokens, which is the maximum. Revoke one first.");
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    let (id, secret) = (TokenId::generate(), secrets::generate());
    let record = TokenRecord {
        v: 1,
        id,
        user_id: user,
        name: checked_name(&new.name, "name of the token")?,
        secret_hash: secrets::hash(&secret),
        scopes,
        expires_at: new.expires_at,
        created_at: now,
        rest: UnknownFields::new(),
    };
    commit_token(&accounts, &identity.require_person()?.credential, &record).await?;
    let secret = format!("{TOKEN_PREFIX}{user}{id}{secret}");
    let location = route::TOKEN.replace("{id}", &id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location)], Json(CreatedToken { token: record.view(), secret })))
}

/// Commits a token only while the session or token that creates it exists. Otherwise it could escape a new password.
async fn commit_token(accounts: &Accounts, credential: &RecordKey, token: &TokenRecord) -> Result<(), ApiError> {
    decide(accounts.journal(), || async {
        let ended = || ApiError::new(ProblemType::Unauthorized, "Your session has ended. Sign in again.");
        let revision = accounts.store().get::<IgnoredAny>(credential).await?.ok_or_else(ended)?.revision;
        let change = Change::new().require(credential.clone(), Expect::At(revision));
        Ok(((), Some(change.put(RecordKey::token(token.user_id, token.id), Expect::Absent, token)?)))
    })
    .await
}

/// Revoke an API token.
///
/// It stops working immediately. A token can always revoke itself.
#[utoipa::path(
    delete, path = route::TOKEN, tag = "accounts", operation_id = "deleteToken",
    params(("id" = TokenId, Path, description = "The id of the token.")),
    responses(
        (status = 204, description = "The token is revoked."),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The request was sent with another token that has fewer scopes."),
        (status = 404, description = "You have no such token."),
    )
)]
pub(super) async fn delete_token(
    State(accounts): State<Accounts>,
    SignedIn { id: user, identity }: SignedIn,
    Path(id): Path<TokenId>,
) -> Result<StatusCode, ApiError> {
    let key = RecordKey::token(user, id);
    if identity.require_person()?.credential != key {
        identity.require_full_access()?;
    }
    if accounts.store().get::<TokenRecord>(&key).await?.is_none() {
        return Err(ApiError::not_found("You have no such token."));
    }
    accounts.journal().commit(Change::new().delete(key, Expect::Anything)).await?;
    Ok(StatusCode::NO_CONTENT)
}
