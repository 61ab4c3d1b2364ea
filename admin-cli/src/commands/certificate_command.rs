//! `tritonctl certificate`.

use clap::Subcommand;

use crate::{connection::Session, failure::Failure};

#[derive(Debug, Subcommand)]
pub(crate) enum CertificateCommand {
    /// Order a new certificate from the ACME authority at once
    Renew,
}

pub(crate) async fn run(session: &Session, command: CertificateCommand) -> Result<(), Failure> {
    let CertificateCommand::Renew = command;
    let renewal = session.client.renew_certificate().await?;
    if !renewal.ordered {
        return Err(Failure::Failed(
            "This server orders no certificates, because it runs without --tls acme.".to_owned(),
        ));
    }
    let text = "The certificate is being ordered. In about a minute, `tritonctl doctor` shows the result.";
    session.output.show(&renewal, |_| text.to_owned())
}
