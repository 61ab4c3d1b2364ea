//! The flags for the mail server.

use clap::Args;
use lettre::{
    message::Mailbox,
    transport::smtp::{authentication::Credentials, client::TlsParameters},
};
use percent_encoding::percent_decode_str;
use thiserror::Error;
use triton_http::{PublicUrl, private};
use url::Url;

use crate::messages::mail::smtp::{Encryption, Smtp};

/// The mail server.
#[derive(Debug, Clone, Args)]
pub(crate) struct MailArgs {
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
    /// File with the password for the mail server. It is sent only over TLS
    #[arg(long, env = "TRITON_SMTP_PASSWORD_FILE", value_name = "FILE", default_value = "", hide_default_value = true)]
    smtp_password_file: String,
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
    #[error("--mail-from (TRITON_MAIL_FROM): --smtp-url needs the sender's address, such as videos@example.org")]
    From,
    #[error("--smtp-url (TRITON_SMTP_URL): cannot prepare TLS: {0}")]
    Tls(#[from] lettre::transport::smtp::Error),
}

impl MailArgs {
    pub(super) fn load(&self, public_url: Option<&PublicUrl>) -> Result<Option<Smtp>, MailArgsError> {
        if self.smtp_url.is_empty() {
            return Ok(None);
        }
        let url = Url::parse(&self.smtp_url).map_err(|_| MailArgsError::Url)?;
        let host = url.host_str().filter(|_| matches!(url.path(), "" | "/")).ok_or(MailArgsError::Url)?;
        let host = host.trim_matches(['[', ']']).to_owned();
        let from: Mailbox = self.mail_from.parse().map_err(|_| MailArgsError::From)?;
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
        Ok(Some(Smtp { host, port: url.port().unwrap_or(port), encryption, from, own_name }))
    }

    /// Without a user in the URL, the sender signs in.
    fn credentials(&self, url: &Url, from: &Mailbox) -> Result<Option<Credentials>, MailArgsError> {
        let (user, path) = (percent_decode_str(url.username()).decode_utf8_lossy(), &self.smtp_password_file);
        if url.password().is_some() {
            return Err(MailArgsError::PasswordInUrl);
        }
        if path.is_empty() {
            return if user.is_empty() { Ok(None) } else { Err(MailArgsError::NoPassword) };
        }
        let password = private::read_secret(path.as_ref());
        let password = password.map_err(|source| MailArgsError::Password { path: path.clone(), source })?;
        let user = if user.is_empty() { from.email.to_string() } else { user.into_owned() };
        Ok(Some(Credentials::new(user, password.trim_end_matches(['\r', '\n']).to_owned())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unusable_urls_are_refused_without_being_repeated() {
        for url in ["smtp://anna:secret@mail", "smtp://secret@mail", "secret:25", "smtp://mail?tls=secret"] {
            let args = MailArgs {
                smtp_url: url.to_owned(),
                smtp_password_file: String::new(),
                mail_from: "a@b.example".to_owned(),
            };
            let error = args.load(None).err().unwrap().to_string();
            assert!(error.starts_with("--smtp-url") && !error.contains("secret"), "{error}");
        }
    }
}
