//! Signs in at the mail server, with a password or with OAuth's client credentials.

use std::error::Error;

use http::header::CONTENT_TYPE;
use http_body_util::{BodyExt as _, Limited};
use lettre::transport::smtp::{
    authentication::{Credentials, Mechanism},
    client::AsyncSmtpConnection,
};
use serde::Deserialize;
use triton_http::error_chain;
use url::{Url, form_urlencoded};

use super::failure::{Failure, FailureKind, demands_oauth};

const ANSWER_BYTES_MAX: usize = 64 * 1024;

pub(crate) struct SignIn {
    pub(crate) user: String,
    /// The password, or the client secret for OAuth.
    pub(crate) secret: String,
    pub(crate) oauth: Option<OauthClient>,
}

pub(crate) struct OauthClient {
    pub(crate) token_url: Url,
    pub(crate) id: String,
    pub(crate) scope: String,
    pub(crate) http: reqwest::Client,
}

/// The fields of a success and of a refusal, from RFC 6749.
#[derive(Default, Deserialize)]
struct TokenAnswer {
    access_token: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
}

impl SignIn {
    pub(super) async fn at(&self, connection: &mut AsyncSmtpConnection) -> Result<(), Failure> {
        let (mechanisms, secret): (&[Mechanism], _) = match &self.oauth {
            None => (&[Mechanism::Plain, Mechanism::Login], self.secret.clone()),
            // A connection carries many mails, so a cache of tokens would save little.
            Some(client) => {
                let token = client.token(&self.secret).await;
                let failed = |error: Box<dyn Error + Send + Sync>| {
                    Failure::early(FailureKind::Oauth, Some(error_chain(&*error)))
                };
                (&[Mechanism::Xoauth2], token.map_err(failed)?)
            }
        };
        let Err(error) = connection.auth(mechanisms, &Credentials::new(self.user.clone(), secret)).await else {
            return Ok(());
        };
        let cause = error.to_string();
        let offered = |mechanism| connection.server_info().supports_auth_mechanism(mechanism);
        let takes_no_password = offered(Mechanism::Xoauth2) && !mechanisms.iter().copied().any(offered);
        let kind = match self.oauth {
            Some(_) => FailureKind::Oauth,
            None if takes_no_password || demands_oauth(&cause) => FailureKind::NeedsOauth,
            None => FailureKind::SignIn,
        };
        Err(Failure::early(kind, Some(cause)))
    }
}

impl OauthClient {
    async fn token(&self, secret: &str) -> Result<String, Box<dyn Error + Send + Sync>> {
        let form = form_urlencoded::Serializer::new(String::new())
            .append_pair("grant_type", "client_credentials")
            .append_pair("client_id", &self.id)
            .append_pair("client_secret", secret)
            .append_pair("scope", &self.scope)
            .finish();
        let request = self.http.post(self.token_url.clone()).header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        let response = request.body(form).send().await?;
        let status = response.status();
        let body = Limited::new(reqwest::Body::from(response), ANSWER_BYTES_MAX).collect().await?.to_bytes();
        let TokenAnswer { access_token, error, error_description } = serde_json::from_slice(&body).unwrap_or_default();
        let reason = error_description.or(error).unwrap_or_else(|| "it has sent no token".to_owned());
        access_token.ok_or_else(|| format!("the provider of OAuth answers {status}: {reason}").into())
    }
}
