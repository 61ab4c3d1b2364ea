//! `tritonctl token`.

use clap::{Subcommand, ValueEnum};
use jiff::{SignedDuration, Timestamp};
use triton_api::{
    Page, TokenId,
    rest::account::{NewToken, Scope, Token},
};

use crate::{
    connection::Session,
    failure::Failure,
    quantities,
    table::{self, enum_name},
};

#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    /// List your API tokens
    List,
    /// Create an API token and print its secret
    Create {
        /// A name, such as the program that will use the token
        name: String,
        /// The permissions of the token
        #[arg(long = "scope", value_enum, value_delimiter = ',', required = true)]
        scopes: Vec<ScopeName>,
        /// Time until the token expires, such as 12h or 30d, or `never`
        #[arg(long, value_name = "TIME", value_parser = lifetime, default_value = "365d")]
        expires: Lifetime,
    },
    /// Revoke an API token
    Revoke {
        /// The token
        #[arg(value_parser = quantities::id::<TokenId>)]
        id: TokenId,
    },
}

/// `None` stands for `never`. With the name `Option`, clap would not expect that text.
type Lifetime = Option<SignedDuration>;

fn lifetime(text: &str) -> Result<Lifetime, String> {
    if text == "never" { Ok(None) } else { quantities::duration(text).map(Some) }
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum ScopeName {
    /// List and watch videos
    Read,
    /// Upload videos
    Upload,
    /// Change and delete videos
    Manage,
    /// Manage people, storage nodes and jobs
    Admin,
}

impl From<ScopeName> for Scope {
    fn from(scope: ScopeName) -> Self {
        match scope {
            ScopeName::Read => Self::Read,
            ScopeName::Upload => Self::Upload,
            ScopeName::Manage => Self::Manage,
            ScopeName::Admin => Self::Admin,
        }
    }
}

pub(crate) async fn run(session: &Session, command: TokenCommand) -> Result<(), Failure> {
    match command {
        TokenCommand::List => session.output.show(&session.client.tokens().await?, render),
        TokenCommand::Create { name, scopes, expires } => {
            let expires_at = expires.map(|time| Timestamp::now() + time);
            let new = NewToken { name, scopes: scopes.into_iter().map(Scope::from).collect(), expires_at };
            let token = session.client.create_token(&new).await?;
            let end =
                expires_at.map_or_else(|| "never expires".to_owned(), |at| format!("expires on {}", at.strftime("%F")));
            session.output.note(&format!("Copy the token now. It cannot be shown again, and {end}."));
            session.output.show(&token, |token| token.secret.clone())
        }
        TokenCommand::Revoke { id } => {
            session.client.revoke_token(id).await?;
            session.output.note(&format!("Revoked {id}."));
            Ok(())
        }
    }
}

fn render(page: &Page<Token>) -> String {
    let mut rows = table::with_headings(&["ID", "NAME", "SCOPES", "CREATED", "EXPIRES"]);
    for token in &page.items {
        let scopes: Vec<String> = token.scopes.iter().map(enum_name).collect();
        let expires = token.expires_at.map_or_else(|| "never".to_owned(), |at| at.strftime("%F %R").to_string());
        let created = token.created_at.strftime("%F").to_string();
        table::add(&mut rows, [token.id.to_string(), token.name.clone(), scopes.join(","), created, expires]);
    }
    table::render(&rows, "No tokens.")
}
