//! Hands mails to the mail server. Providers block senders that sign in often, so one connection carries many mails.

use std::{
    net::IpAddr,
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use lettre::{
    Message,
    message::Mailbox,
    transport::smtp::{
        Error,
        client::{AsyncSmtpConnection, TlsParameters},
        commands::{Data, Mail, Rcpt, Rset},
        extension::{ClientId, MailBodyParameter, MailParameter},
        response::{Response, Severity},
    },
};
use tokio::time::{Instant, timeout};
use triton_http::Clock;

use super::{
    failure::{Failure, FailureKind, Step},
    sign_in::SignIn,
};

/// The longest wait for the server's goodbye. It has accepted the mail by then.
const QUIT_TIMEOUT: Duration = Duration::from_secs(1);
/// The time for which a connection waits for the next mail. Amazon SES closes it after ten seconds.
const IDLE_MAX: Duration = Duration::from_secs(8);

pub struct Smtp {
    pub(crate) host: String,
    pub(crate) port: u16,
    pub(crate) encryption: Encryption,
    pub(crate) from: Mailbox,
    /// The host name with which this installation greets the server.
    pub(crate) own_name: String,
    pub(crate) idle: Mutex<Option<IdleConnection>>,
    pub(crate) clock: Clock,
}

/// Only an encrypted connection can have a password.
pub(crate) enum Encryption {
    Off,
    StartTls(TlsParameters, Option<SignIn>),
    Tls(TlsParameters, Option<SignIn>),
}

pub(crate) struct IdleConnection {
    connection: AsyncSmtpConnection,
    since: Instant,
}

impl Smtp {
    /// Sends a mail of the queue, on the connection of the previous one if that is still open.
    pub(super) async fn send(&self, message: &Message, time_max: Duration) -> Result<(), Failure> {
        let idle = self.idle().take();
        let mut step = Step::Connection;
        let sending = async {
            if let Some(IdleConnection { connection, .. }) = idle {
                match self.send_on(connection, message, &mut step).await {
                    // Servers close idle connections, and limit the mails of one connection.
                    Err(failure) if failure.step == Step::Sender || failure.kind == FailureKind::Busy => {}
                    result => return result,
                }
            }
            self.send_on(self.connect().await?, message, &mut step).await
        };
        let result = timeout(time_max, Box::pin(sending)).await;
        result.unwrap_or(Err(Failure { kind: FailureKind::Timeout, step, cause: None }))
    }

    /// Sends a mail on a connection of its own, so that it also tests the sign-in.
    pub(super) async fn send_alone(&self, message: &Message, time_max: Duration) -> Result<(), Failure> {
        let sending = async {
            let mut connection = self.connect().await?;
            transfer(&mut connection, message, &mut Step::Connection).await.map(|()| connection)
        };
        let late = |_| Failure::early(FailureKind::Timeout, None);
        let mut connection = timeout(time_max, Box::pin(sending)).await.map_err(late)??;
        timeout(QUIT_TIMEOUT, connection.quit()).await.ok();
        Ok(())
    }

    /// Closes the connection if no further mail has come.
    pub(crate) async fn close_if_idle(&self) {
        let idle = self.idle().take_if(|idle| idle.since + IDLE_MAX <= self.clock.instant());
        if let Some(IdleConnection { mut connection, .. }) = idle {
            timeout(QUIT_TIMEOUT, connection.quit()).await.ok();
        }
    }

    async fn send_on(
        &self,
        mut connection: AsyncSmtpConnection,
        message: &Message,
        step: &mut Step,
    ) -> Result<(), Failure> {
        let result = transfer(&mut connection, message, step).await;
        let is_reusable = match result.as_ref().map_err(|failure| failure.kind) {
            Ok(()) => true,
            Err(
                FailureKind::RecipientBusy
                | FailureKind::RecipientRefused
                | FailureKind::Rejected
                | FailureKind::Deferred,
            ) => connection.command(Rset).await.is_ok(),
            Err(_) => false,
        };
        if is_reusable {
            *self.idle() = Some(IdleConnection { connection, since: self.clock.instant() });
        }
        result
    }

    async fn connect(&self) -> Result<AsyncSmtpConnection, Failure> {
        let hello = match self.own_name.trim_matches(['[', ']']).parse() {
            Ok(IpAddr::V4(address)) => ClientId::Ipv4(address),
            Ok(IpAddr::V6(address)) => ClientId::Ipv6(address),
            Err(_) => ClientId::Domain(self.own_name.clone()),
        };
        let tls = if let Encryption::Tls(tls, _) = &self.encryption { Some(tls.clone()) } else { None };
        let connecting = AsyncSmtpConnection::connect_tokio1((self.host.as_str(), self.port), None, &hello, tls, None);
        let mut connection = connecting.await.map_err(|error| failure_of_connection(&error))?;
        if let Encryption::StartTls(tls, _) = &self.encryption {
            if !connection.can_starttls() {
                return Err(Failure::early(FailureKind::NoTls, None));
            }
            let started = connection.starttls(tls.clone(), &hello).await;
            started.map_err(|error| Failure::early(FailureKind::Tls, Some(error.to_string())))?;
        }
        if let Encryption::StartTls(_, Some(sign_in)) | Encryption::Tls(_, Some(sign_in)) = &self.encryption {
            sign_in.at(&mut connection).await?;
        }
        Ok(connection)
    }

    fn idle(&self) -> MutexGuard<'_, Option<IdleConnection>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Sends the commands one by one, because lettre's `send` does not say which of them has failed. `step` follows them.
async fn transfer(connection: &mut AsyncSmtpConnection, message: &Message, step: &mut Step) -> Result<(), Failure> {
    let envelope = message.envelope();
    let content = message.formatted();
    // Recipients are in ASCII, and lettre encodes all texts. So only the sender's address can need these.
    let mut options = Vec::new();
    if !content.is_ascii() {
        options = vec![MailParameter::SmtpUtfEight, MailParameter::Body(MailBodyParameter::EightBitMime)];
    }
    *step = Step::Sender;
    let mail = Mail::new(envelope.from().cloned(), options);
    check(connection.command(mail).await, Severity::PositiveCompletion, *step)?;
    *step = Step::Recipient;
    for recipient in envelope.to() {
        let rcpt = Rcpt::new(recipient.clone(), Vec::new());
        check(connection.command(rcpt).await, Severity::PositiveCompletion, *step)?;
    }
    *step = Step::Content;
    check(connection.command(Data).await, Severity::PositiveIntermediate, *step)?;
    check(connection.message(&content).await, Severity::PositiveCompletion, *step)
}

/// A positive reply of another kind belongs to another command, so the connection is unusable.
fn check(reply: Result<Response, Error>, expected: Severity, step: Step) -> Result<(), Failure> {
    let code = reply.map_err(|error| Failure::at(step, &error))?.code();
    if code.severity == expected {
        return Ok(());
    }
    Err(Failure { kind: FailureKind::Unreachable, step, cause: Some(format!("the unexpected reply {code}")) })
}

fn failure_of_connection(error: &Error) -> Failure {
    // lettre reports a failed handshake as an error of the connection. Only OpenSSL's text tells the difference.
    if error.is_tls() || error.to_string().contains("SSL routines") {
        return Failure::early(FailureKind::Tls, Some(error.to_string()));
    }
    Failure::at(Step::Connection, error)
}
