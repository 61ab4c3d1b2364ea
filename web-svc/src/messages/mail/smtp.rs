//! Hands one mail to the mail server.

use std::{net::IpAddr, time::Duration};

use lettre::{
    Message,
    message::Mailbox,
    transport::smtp::{
        Error,
        authentication::{Credentials, Mechanism},
        client::{AsyncSmtpConnection, TlsParameters},
        extension::ClientId,
    },
};
use tokio::time::timeout;

/// The longest wait for the server's goodbye. It has accepted the mail by then.
const QUIT_TIMEOUT: Duration = Duration::from_secs(1);

pub(crate) struct Smtp {
    pub(crate) host: String,
    pub(crate) port: u16,
    pub(crate) encryption: Encryption,
    pub(crate) from: Mailbox,
    /// The host name with which this installation greets the server.
    pub(crate) own_name: String,
}

/// Only an encrypted connection can have a password.
pub(crate) enum Encryption {
    Off,
    StartTls(TlsParameters, Option<Credentials>),
    Tls(TlsParameters, Option<Credentials>),
}

#[derive(Debug)]
pub(super) struct Failure {
    pub(super) kind: FailureKind,
    pub(super) cause: Option<Error>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FailureKind {
    Unreachable,
    Timeout,
    NoTls,
    Tls,
    SignIn,
    /// The server will never take this mail. All other failures can end, or an operator can mend them.
    Refused,
    Deferred,
}

impl FailureKind {
    fn because(self, cause: Error) -> Failure {
        Failure { kind: self, cause: Some(cause) }
    }
}

impl Smtp {
    pub(super) async fn send(&self, message: &Message, time_max: Duration) -> Result<(), Failure> {
        let sending = Box::pin(async {
            let mut connection = self.connect().await?;
            connection.send(message.envelope(), &message.formatted()).await.map_err(failure_of_mail)?;
            Ok::<_, Failure>(connection)
        });
        let late = |_| Failure { kind: FailureKind::Timeout, cause: None };
        let mut connection = timeout(time_max, sending).await.map_err(late)??;
        timeout(QUIT_TIMEOUT, connection.quit()).await.ok();
        Ok(())
    }

    async fn connect(&self) -> Result<AsyncSmtpConnection, Failure> {
        let hello = match self.own_name.trim_matches(['[', ']']).parse() {
            Ok(IpAddr::V4(address)) => ClientId::Ipv4(address),
            Ok(IpAddr::V6(address)) => ClientId::Ipv6(address),
            Err(_) => ClientId::Domain(self.own_name.clone()),
        };
        let tls = if let Encryption::Tls(tls, _) = &self.encryption { Some(tls.clone()) } else { None };
        let connecting = AsyncSmtpConnection::connect_tokio1((self.host.as_str(), self.port), None, &hello, tls, None);
        let mut connection = connecting.await.map_err(failure_of_connection)?;
        if let Encryption::StartTls(tls, _) = &self.encryption {
            if !connection.can_starttls() {
                return Err(Failure { kind: FailureKind::NoTls, cause: None });
            }
            connection.starttls(tls.clone(), &hello).await.map_err(|error| FailureKind::Tls.because(error))?;
        }
        if let Encryption::StartTls(_, Some(credentials)) | Encryption::Tls(_, Some(credentials)) = &self.encryption {
            let signed_in = connection.auth(&[Mechanism::Plain, Mechanism::Login], credentials).await;
            signed_in.map_err(|error| FailureKind::SignIn.because(error))?;
        }
        Ok(connection)
    }
}

fn failure_of_connection(error: Error) -> Failure {
    // lettre reports a failed handshake as an error of the connection. Only OpenSSL's text tells the difference.
    let is_of_tls = error.is_tls() || error.to_string().contains("SSL routines");
    let kind = if is_of_tls { FailureKind::Tls } else { FailureKind::Unreachable };
    kind.because(error)
}

fn failure_of_mail(error: Error) -> Failure {
    let kind = match error.status().map(|code| code.to_string()).as_deref() {
        // The server wants TLS or a password. The mail itself is fine.
        Some("530") => FailureKind::SignIn,
        _ if error.is_permanent() => FailureKind::Refused,
        _ if error.is_transient() => FailureKind::Deferred,
        _ => FailureKind::Unreachable,
    };
    kind.because(error)
}
