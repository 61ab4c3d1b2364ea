//! The flags for the mail server.

use std::sync::Mutex;

use clap::Args;
use lettre::{message::Mailbox, transport::smtp::client::TlsParameters};
use percent_encoding::percent_decode_str;
use thiserror::Error;
use triton_http::{Clock, PublicUrl, private};
use url::Url;

use crate::messages::mail::{
    sign_in::{OauthClient, SignIn},
    smtp::{Encryption, Smtp},
};

const MICROSOFT_SCOPE: &str = "https://outlook.office365.com/.default";

/// The mail server.
#[derive(Debug, Clone, Args)]
pub struct MailArgs {
    /// The server that sends mail: `smtps://USER@HOST` for TLS on port 465, `smtp://USER@HOST:587` for STARTTLS, or
    /// `smtp://HOST` for a relay without a password. Add `?tls=required` if that relay must use STARTTLS
    #[arg(
        long,
        env = "TRITON_SMTP_URL",
        value_name = "URL",
        default_value = "",
        hide_default_value = true,
        hide_env_values = true
    )]
    smtp_url: String,
    /// File with the password for the mail server, or with the client secret for OAuth. It is sent only over TLS
    #[arg(long, env = "TRITON_SMTP_PASSWORD_FILE", value_name = "FILE", default_value = "", hide_default_value = true)]
    smtp_password_file: String,
    /// Sign in with OAuth's client credentials, and get the tokens here. Microsoft 365 has
    /// `https://login.microsoftonline.com/TENANT/oauth2/v2.0/token`
    #[arg(long, env = "TRITON_SMTP_OAUTH_URL", value_name = "URL", default_value = "", hide_default_value = true)]
    smtp_oauth_url: String,
    /// The id of the application at that provider
    #[arg(long, env = "TRITON_SMTP_OAUTH_CLIENT_ID", value_name = "ID", default_value = "", hide_default_value = true)]
    smtp_oauth_client_id: String,
    /// The scope of the tokens
    #[arg(long, env = "TRITON_SMTP_OAUTH_SCOPE", value_name = "SCOPE", default_value = MICROSOFT_SCOPE)]
    smtp_oauth_scope: String,
    /// The sender's address. Mails show the name of the site with it, unless you write `NAME <ADDRESS>`
    #[arg(long, env = "TRITON_MAIL_FROM", value_name = "ADDRESS", default_value = "", hide_default_value = true)]
    mail_from: String,
}

/// The flags for mail are unusable. No message repeats the URL, because it may contain a password.
#[derive(Debug, Error)]
pub enum MailArgsError {
    #[error("--smtp-url (TRITON_SMTP_URL): write it as smtps://USER@HOST, smtp://USER@HOST:587 or smtp://HOST")]
    Url,
    #[error("--smtp-url (TRITON_SMTP_URL) contains a password. Put it into a file, and set --smtp-password-file")]
    PasswordInUrl,
    #[error("--smtp-url (TRITON_SMTP_URL) names a user, so set --smtp-password-file (TRITON_SMTP_PASSWORD_FILE)")]
    NoPassword,
    #[error("--smtp-password-file (TRITON_SMTP_PASSWORD_FILE): cannot read {path}: {source}")]
    Password { path: String, source: std::io::Error },
    #[error("--smtp-oauth-url (TRITON_SMTP_OAUTH_URL): write the address of the token endpoint, with https://")]
    OauthUrl,
    #[error(
        "OAuth for mail needs --smtp-oauth-url, --smtp-oauth-client-id, and the client secret in --smtp-password-file"
    )]
    OauthIncomplete,
    #[error("--smtp-oauth-url (TRITON_SMTP_OAUTH_URL): cannot prepare the connection: {0}")]
    OauthClient(#[from] reqwest::Error),
    #[error("--mail-from (TRITON_MAIL_FROM): --smtp-url needs the sender's address, such as videos@example.org")]
    From,
    #[error("--smtp-url (TRITON_SMTP_URL): cannot prepare TLS: {0}")]
    Tls(#[from] lettre::transport::smtp::Error),
}

impl MailArgs {
    pub fn load(&self, public_url: Option<&PublicUrl>, clock: &Clock) -> Result<Option<Smtp>, MailArgsError> {
        if self.smtp_url.is_empty() {
            return Ok(None);
        }
        let url = Url::parse(&self.smtp_url).map_err(|_| MailArgsError::Url)?;
        let host = url.host_str().filter(|_| matches!(url.path(), "" | "/")).ok_or(MailArgsError::Url)?;
        let host = host.trim_matches(['[', ']']).to_owned();
        let from = sender(&self.mail_from).ok_or(MailArgsError::From)?;
        let credentials = self.credentials(&url, &from)?;
        let tls = || TlsParameters::new(host.clone());
        let (encryption, port) = match (url.scheme(), url.query(), credentials) {
            ("smtps", None | Some("tls=required"), credentials) => (Encryption::Tls(tls()?, credentials), 465),
            ("smtp", None, None) => (Encryption::Off, 25),
            ("smtp", None | Some("tls=required"), credentials) => (Encryption::StartTls(tls()?, credentials), 587),
            _ => return Err(MailArgsError::Url),
        };
        if public_url.is_none() {
            tracing::warn!("only test mails are sent, because the links in all others need --public-url");
        }
        let own_name = public_url.map_or(from.email.domain(), PublicUrl::host).to_owned();
        Ok(Some(Smtp {
            host,
            port: url.port().unwrap_or(port),
            encryption,
            from,
            own_name,
            idle: Mutex::default(),
            clock: clock.clone(),
        }))
    }

    /// Without a user in the URL, the sender signs in.
    fn credentials(&self, url: &Url, from: &Mailbox) -> Result<Option<SignIn>, MailArgsError> {
        let (user, path) = (percent_decode_str(url.username()).decode_utf8_lossy(), &self.smtp_password_file);
        if url.password().is_some() {
            return Err(MailArgsError::PasswordInUrl);
        }
        let oauth = self.oauth_client()?;
        if path.is_empty() {
            return if user.is_empty() { Ok(None) } else { Err(MailArgsError::NoPassword) };
        }
        let password = private::read_password(path.as_ref());
        let password = password.map_err(|source| MailArgsError::Password { path: path.clone(), source })?;
        let user = if user.is_empty() { from.email.to_string() } else { user.into_owned() };
        Ok(Some(SignIn { user, secret: password.trim_end_matches(['\r', '\n']).to_owned(), oauth }))
    }

    fn oauth_client(&self) -> Result<Option<OauthClient>, MailArgsError> {
        if self.smtp_oauth_url.is_empty() && self.smtp_oauth_client_id.is_empty() {
            return Ok(None);
        }
        if [&self.smtp_oauth_url, &self.smtp_oauth_client_id, &self.smtp_password_file]
            .into_iter()
            .any(String::is_empty)
        {
            return Err(MailArgsError::OauthIncomplete);
        }
        let token_url = Url::parse(&self.smtp_oauth_url).ok().filter(|url| url.scheme() == "https");
        Ok(Some(OauthClient {
            token_url: token_url.ok_or(MailArgsError::OauthUrl)?,
            id: self.smtp_oauth_client_id.clone(),
            scope: self.smtp_oauth_scope.clone(),
            // A redirect would take the secret to another host.
            http: reqwest::Client::builder().redirect(reqwest::redirect::Policy::none()).build()?,
        }))
    }
}

/// People write a name with commas or brackets without the quotes that a mail's header needs.
pub fn sender(text: &str) -> Option<Mailbox> {
    text.parse().ok().or_else(|| {
        let (name, address) = text.trim().strip_suffix('>')?.rsplit_once('<')?;
        let name = name.trim();
        if name.contains(char::is_control) {
            return None;
        }
        Some(Mailbox::new((!name.is_empty()).then(|| name.to_owned()), address.trim().parse().ok()?))
    })
}
