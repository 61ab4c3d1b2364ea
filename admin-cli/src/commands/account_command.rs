//! `tritonctl login`, `logout` and `whoami`.

use std::path::Path;

use triton_api::{
    ProblemType,
    rest::account::{CreatedToken, Credentials, SessionInfo, TOKEN_PREFIX},
};
use triton_client::ClientError;

use crate::{
    connection::Session,
    failure::Failure,
    password_input, saved_tokens,
    table::{enum_name, fields},
};

/// Signs in and saves an API token for the server.
pub(crate) async fn login(
    session: &Session,
    name: String,
    password_file: Option<&Path>,
    code: Option<String>,
) -> Result<(), Failure> {
    let password = password_input::read(password_file, "Password: ")?;
    let token = sign_in(session, Credentials { name: name.clone(), password, code }).await?;
    if let Some(former) = saved_tokens::replace(session.server(), Some(&token.secret))? {
        // Most errors mean that the former token has ended already.
        revoke(session, &former).await.ok();
    }
    let until = token.token.expires_at.map_or_default(|end| format!(" until {}", end.strftime("%F")));
    session.output.note(&format!("You are signed in to {} as {name}{until}.", session.server()));
    if session.has_cluster_secret {
        session.output.note(
            "But tritonctl uses the cluster secret as long as it is set. To act as yourself, run `unset \
             TRITON_CLUSTER_SECRET TRITON_CLUSTER_SECRET_FILE`.",
        );
    }
    Ok(())
}

/// Asks for a code if the server wants one.
async fn sign_in(session: &Session, mut credentials: Credentials) -> Result<CreatedToken, Failure> {
    loop {
        match session.client_without_token.sign_in(&credentials, "tritonctl").await {
            Err(ClientError::Problem(problem)) if problem.needs_code && credentials.code.is_none() => {
                credentials.code = Some(password_input::read_code()?);
            }
            // The usual advice for this type is to run this very command.
            Err(ClientError::Problem(problem)) if problem.problem_type() == Some(ProblemType::Unauthorized) => {
                return Err(Failure::Failed(problem.detail));
            }
            answer => return Ok(answer?),
        }
    }
}

/// Revokes the saved API token, and deletes it here.
pub(crate) async fn logout(session: &Session) -> Result<(), Failure> {
    let Some(token) = saved_tokens::replace(session.server(), None)? else {
        session.output.note(&format!("You were not signed in to {}.", session.server()));
        return Ok(());
    };
    if let Err(error) = revoke(session, &token).await {
        session.output.note(&format!("The server could not revoke the token: {error}"));
    }
    session.output.note(&format!("You are signed out of {}.", session.server()));
    Ok(())
}

/// Revokes the saved token that this command uses.
async fn revoke(session: &Session, token: &str) -> Result<(), ClientError> {
    // After the prefix, a token has the id of the person and its own id.
    match token.strip_prefix(TOKEN_PREFIX).and_then(|ids| ids.get(22..44)?.parse().ok()) {
        Some(id) => session.client.revoke_token(id).await,
        None => Ok(()),
    }
}

/// Shows who is signed in.
pub(crate) async fn whoami(session: &Session) -> Result<(), Failure> {
    session.output.show(&session.client.session().await?, render)
}

fn render(session: &SessionInfo) -> String {
    let Some(user) = &session.user else { return "Nobody is signed in.".to_owned() };
    fields(&[
        ("User", user.name.clone()),
        ("Name", user.display_name.clone()),
        ("Role", enum_name(&user.role)),
        ("Groups", user.groups.join(", ")),
    ])
}
