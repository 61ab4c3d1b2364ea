//! The API with which people set up their second factor, and with which they or administrators remove it.

use axum::{
    Extension,
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode, header::CACHE_CONTROL};
use triton_api::{
    ProblemType, UserId,
    rest::{
        feature::Feature,
        second_factor::{FirstCode, NewSecondFactor, RecoveryCodes, SecondFactorProof, SecondFactorSecret, route},
        site::DEFAULT_NAME,
    },
};
use triton_http::{ApiError, ClientAddress, request::extract::Json};
use triton_metadata::journal::decide;

use super::{SecondFactorRecord, rewritten};
use crate::{
    Accounts, NotedChange, Unaudited,
    identity::{Oneself, OwnOrAdmin},
    people::{
        end_access::{end_other_sessions, end_sessions, with_end_of_other_sessions, with_end_of_sessions},
        users,
    },
    records::UserRecord,
};

/// Begin to set up your second factor.
///
/// Add the secret to an authenticator app, and confirm it with `PUT`. Until then, you sign in as before, and another request
/// replaces the secret.
#[utoipa::path(
    post, path = route::SECOND_FACTOR, tag = "accounts", operation_id = "beginSecondFactor",
    params(("id" = UserId, Path, description = "Your own id.")), request_body = NewSecondFactor,
    responses(
        (status = 200, description = "The new secret.", body = SecondFactorSecret),
        (status = 403, description = "The password is wrong, you have none, or this is somebody else."),
        (status = 409, description = "You have a second factor already, or a service runs an older version."),
        (status = 429, description = "There were too many wrong passwords."),
    )
)]
pub(crate) async fn begin_second_factor(
    State(accounts): State<Accounts>,
    Oneself { id, .. }: Oneself,
    client: ClientAddress,
    headers: HeaderMap,
    Json(NewSecondFactor { password }): Json<NewSecondFactor>,
) -> Result<Response, ApiError> {
    accounts.membership().require(Feature::SecondFactor)?;
    let user = accounts.user(id).await?.ok_or_else(|| users::not_found(id))?;
    if user.password_hash.is_none() {
        let detail = "You sign in with an identity provider. Set up a second factor there.";
        return Err(ApiError::new(ProblemType::Forbidden, detail));
    }
    accounts.confirm_password(&user, &password, client, &headers).await?;
    let (factor, settings) = (SecondFactorRecord::new(), accounts.site_settings().await?);
    let uri = factor.uri(settings["name"].as_str().unwrap_or(DEFAULT_NAME), &user.name).map_err(ApiError::internal)?;
    decide(accounts.journal(), || async {
        let mut user = users::find(&accounts, id).await?.ok_or_else(|| users::not_found(id))?;
        check_is_off(&user.value)?;
        user.value.second_factor = Some(factor.clone());
        Ok::<_, ApiError>(((), Some(rewritten(&user)?)))
    })
    .await?;
    Ok(([(CACHE_CONTROL, "no-store")], Json(SecondFactorSecret { secret: factor.secret, uri })).into_response())
}

/// Turn your second factor on.
///
/// From now on, signing in with your password needs a code. Your other sessions end, and your API tokens keep working.
#[utoipa::path(
    put, path = route::SECOND_FACTOR, tag = "accounts", operation_id = "confirmSecondFactor",
    params(("id" = UserId, Path, description = "Your own id.")), request_body = FirstCode,
    responses(
        (status = 200, description = "The second factor is on.", body = RecoveryCodes),
        (status = 403, description = "The code is wrong, or this is somebody else."),
        (status = 409, description = "No secret waits for its first code, or a service runs an older version."),
        (status = 429, description = "There were too many wrong codes."),
    )
)]
pub(crate) async fn confirm_second_factor(
    State(accounts): State<Accounts>,
    Oneself { id, identity }: Oneself,
    Json(FirstCode { code }): Json<FirstCode>,
) -> Result<Response, ApiError> {
    accounts.membership().require(Feature::SecondFactor)?;
    let (accounts, kept) = (&accounts, Some(&identity.require_person()?.credential));
    let not_begun = || ApiError::new(ProblemType::Conflict, "There is no secret to confirm. Begin with your password.");
    // Check this first, because requests without the password must not use up the attempts for signing in.
    check_is_off(&accounts.user(id).await?.filter(|user| user.second_factor.is_some()).ok_or_else(not_begun)?)?;
    let enabled = accounts.decide_with_code(id, &code, ProblemType::Forbidden, |mut user| async move {
        check_is_off(&user.value)?;
        let codes = user.value.second_factor.as_mut().ok_or_else(not_begun)?.enable(accounts.now());
        Ok((codes, with_end_of_other_sessions(accounts, id, kept, rewritten(&user)?).await?))
    });
    let recovery_codes = enabled.await?;
    // Another web service may have started a session at the same moment. An error must not cost the recovery codes.
    if let Err(error) = end_other_sessions(accounts, id, kept).await {
        tracing::warn!(?error, "a session that began while a second factor was turned on may continue");
    }
    accounts.note(&identity, vec![NotedChange::of_people("second-factor-on", Some(id), None)]).await;
    Ok(([(CACHE_CONTROL, "no-store")], Extension(Unaudited), Json(RecoveryCodes { recovery_codes })).into_response())
}

/// Remove a second factor.
///
/// You need your password and a code to turn off your own. Administrators reset that of somebody else without a body, which
/// also ends the person's sessions. If their role demands a second factor, the person has to set up a new one.
#[utoipa::path(
    delete, path = route::SECOND_FACTOR, tag = "accounts", operation_id = "deleteSecondFactor",
    params(("id" = UserId, Path, description = "The id of the person.")), request_body = Option<SecondFactorProof>,
    responses(
        (status = 204, description = "The person has no second factor."),
        (status = 403, description = "The password or the code is wrong, or only administrators may do this."),
        (status = 404, description = "The person does not exist."),
        (status = 429, description = "There were too many wrong passwords or codes."),
    )
)]
pub(crate) async fn delete_second_factor(
    State(accounts): State<Accounts>,
    OwnOrAdmin { id, identity }: OwnOrAdmin,
    client: ClientAddress,
    headers: HeaderMap,
    proof: Result<Option<Json<SecondFactorProof>>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let event = if identity.user_id() == Some(id) {
        identity.require_full_access()?;
        let detail = "Send `password` and `code` to turn off your own second factor, or ask another administrator.";
        let Json(proof) = proof?.ok_or_else(|| ApiError::new(ProblemType::Forbidden, detail))?;
        turn_off(&accounts, id, &proof, client, &headers).await?.then_some("second-factor-off")
    } else {
        // A reset ignores the body, because many clients name a content type although they send nothing.
        reset(&accounts, id).await?.then_some("second-factor-reset")
    };
    accounts.note(&identity, Vec::from_iter(event.map(|event| NotedChange::of_people(event, Some(id), None)))).await;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Returns true if the second factor was on.
async fn turn_off(
    accounts: &Accounts,
    id: UserId,
    proof: &SecondFactorProof,
    client: ClientAddress,
    request: &HeaderMap,
) -> Result<bool, ApiError> {
    let Some(user) = accounts.user(id).await?.filter(UserRecord::has_second_factor) else { return Ok(false) };
    accounts.confirm_password(&user, &proof.password, client, request).await?;
    let removed = accounts.decide_with_code(id, &proof.code, ProblemType::Forbidden, |mut user| async move {
        user.value.second_factor = None;
        Ok((true, rewritten(&user)?))
    });
    removed.await
}

/// Returns true if the second factor was on. The sessions end, because a lost phone is often signed in.
async fn reset(accounts: &Accounts, id: UserId) -> Result<bool, ApiError> {
    let was_on = decide(accounts.journal(), || async {
        let mut user = users::find(accounts, id).await?.ok_or_else(|| users::not_found(id))?;
        if !user.value.has_second_factor() {
            return Ok((false, None));
        }
        user.value.second_factor = None;
        Ok::<_, ApiError>((true, Some(with_end_of_sessions(accounts, id, rewritten(&user)?).await?)))
    })
    .await?;
    if was_on {
        // Another web service may have started a session at the same moment.
        end_sessions(accounts, id).await?;
    }
    Ok(was_on)
}

fn check_is_off(user: &UserRecord) -> Result<(), ApiError> {
    if user.has_second_factor() {
        return Err(ApiError::new(ProblemType::Conflict, "You have a second factor already. Turn it off first."));
    }
    Ok(())
}
