//! `tritonctl platform`.

use clap::{Args, Subcommand};
use triton_api::{
    Page, PlatformId,
    rest::lti::{LtiRefusal, LtiTool, NewPlatform, Platform, PlatformPatch},
};

use crate::{connection::Session, failure::Failure, quantities, table};

#[derive(Debug, Subcommand)]
pub(crate) enum PlatformCommand {
    /// List the learning platforms
    List,
    /// Print an address with which one platform can connect itself
    Link,
    /// Show the values to enter at a platform that you connect by hand
    Tool,
    /// Connect a platform by hand
    Add(AddArguments),
    /// Change a platform
    Edit(EditArguments),
    /// Remove a platform. Its people can no longer open their courses
    Remove {
        // Its id is a hash, so it can begin with a hyphen.
        /// The platform
        #[arg(allow_hyphen_values = true, value_parser = quantities::id::<PlatformId>)]
        id: PlatformId,
    },
    /// List the last refused launches with their causes
    Refusals,
}

#[derive(Debug, Args)]
pub(crate) struct AddArguments {
    /// The name that people see
    name: String,
    /// The platform's issuer, which Moodle calls "Platform ID"
    #[arg(long, value_name = "URL")]
    issuer: String,
    /// The platform's id for this installation
    #[arg(long, value_name = "ID")]
    client_id: String,
    /// A deployment whose launches are accepted. Can be repeated
    #[arg(long = "deployment", value_name = "ID")]
    deployment_ids: Vec<String>,
    /// The platform's address for authentication requests
    #[arg(long, value_name = "URL")]
    auth_url: String,
    /// The platform's address for access tokens
    #[arg(long, value_name = "URL")]
    token_url: String,
    /// The address of the platform's public keys
    #[arg(long, value_name = "URL")]
    jwks_url: String,
    /// A site that may show courses in a frame. Can be repeated [default: the issuer's origin]
    #[arg(long = "frame-origin", value_name = "ORIGIN")]
    frame_origins: Vec<String>,
    /// Let the platform's people watch videos for "Everyone with an account"
    #[arg(long)]
    counts_as_accounts: bool,
}

#[derive(Debug, Args)]
pub(crate) struct EditArguments {
    /// The platform
    #[arg(allow_hyphen_values = true, value_parser = quantities::id::<PlatformId>)]
    id: PlatformId,
    /// The name that people see
    #[arg(long)]
    name: Option<String>,
    /// Replace the deployments whose launches are accepted. Can be repeated
    #[arg(long = "deployment", value_name = "ID")]
    deployment_ids: Option<Vec<String>>,
    /// The platform's address for authentication requests
    #[arg(long, value_name = "URL")]
    auth_url: Option<String>,
    /// The platform's address for access tokens
    #[arg(long, value_name = "URL")]
    token_url: Option<String>,
    /// The address of the platform's public keys
    #[arg(long, value_name = "URL")]
    jwks_url: Option<String>,
    /// Replace the sites that may show courses in a frame. Can be repeated
    #[arg(long = "frame-origin", value_name = "ORIGIN")]
    frame_origins: Option<Vec<String>>,
    /// Let the platform's people watch videos for "Everyone with an account"
    #[arg(long, value_name = "BOOL")]
    counts_as_accounts: Option<bool>,
}

pub(crate) async fn run(session: &Session, command: PlatformCommand) -> Result<(), Failure> {
    let (client, output) = (&session.client, session.output);
    match command {
        PlatformCommand::List => output.show(&client.platforms().await?, render_list),
        PlatformCommand::Link => {
            let link = client.create_registration_link().await?;
            let end = quantities::utc(link.expires_at);
            output.note(&format!("Paste this address at the platform. It works once, until {end}."));
            output.show(&link, |link| link.url.clone())
        }
        PlatformCommand::Tool => output.show(&client.lti_tool().await?, render_tool),
        PlatformCommand::Add(arguments) => output.show(&client.create_platform(&arguments.request()).await?, render),
        PlatformCommand::Edit(arguments) => {
            output.show(&client.edit_platform(arguments.id, &arguments.patch()).await?, render)
        }
        PlatformCommand::Remove { id } => {
            client.delete_platform(id).await?;
            output.note(&format!("Removed {id}."));
            Ok(())
        }
        PlatformCommand::Refusals => output.show(&client.lti_refusals().await?, render_refusals),
    }
}

impl AddArguments {
    fn request(self) -> NewPlatform {
        NewPlatform {
            name: self.name,
            issuer: self.issuer,
            client_id: self.client_id,
            deployment_ids: self.deployment_ids,
            auth_url: self.auth_url,
            token_url: self.token_url,
            jwks_url: self.jwks_url,
            frame_origins: self.frame_origins,
            counts_as_accounts: self.counts_as_accounts,
        }
    }
}

impl EditArguments {
    fn patch(self) -> PlatformPatch {
        PlatformPatch {
            name: self.name,
            deployment_ids: self.deployment_ids,
            auth_url: self.auth_url,
            token_url: self.token_url,
            jwks_url: self.jwks_url,
            frame_origins: self.frame_origins,
            counts_as_accounts: self.counts_as_accounts,
        }
    }
}

fn render_list(page: &Page<Platform>) -> String {
    let mut rows = table::with_headings(&["ID", "~NAME", "~ISSUER", "CLIENT ID", "~DEPLOYMENTS"]);
    for Platform { id, name, issuer, client_id, deployment_ids, .. } in &page.items {
        table::add(
            &mut rows,
            [id.to_string(), name.clone(), issuer.clone(), client_id.clone(), deployment_ids.join(", ")],
        );
    }
    table::render(&rows, "No platforms.")
}

fn render(platform: &Platform) -> String {
    table::fields(&[
        ("ID", platform.id.to_string()),
        ("Name", platform.name.clone()),
        ("Issuer", platform.issuer.clone()),
        ("Client ID", platform.client_id.clone()),
        ("Deployments", platform.deployment_ids.join(", ")),
        ("Authentication", platform.auth_url.clone()),
        ("Tokens", platform.token_url.clone()),
        ("Keys", platform.jwks_url.clone()),
        ("Frames", platform.frame_origins.join(", ")),
        ("Counts as accounts", if platform.counts_as_accounts { "yes" } else { "no" }.to_owned()),
    ])
}

fn render_tool(tool: &LtiTool) -> String {
    let addresses = table::fields(&[
        ("Login", tool.login_url.clone()),
        ("Launch", tool.launch_url.clone()),
        ("Keys", tool.jwks_url.clone()),
    ]);
    format!("{addresses}\n\n{}", tool.public_key)
}

fn render_refusals(page: &Page<LtiRefusal>) -> String {
    let mut rows = table::with_headings(&["TIME", "PLATFORM", "REASON", "~DETAIL"]);
    for refusal in &page.items {
        let platform = refusal.platform_id.map_or_default(|id| id.to_string());
        table::add(&mut rows, [quantities::utc(refusal.at), platform, refusal.reason.clone(), refusal.detail.clone()]);
    }
    table::render(&rows, "No refusals.")
}
