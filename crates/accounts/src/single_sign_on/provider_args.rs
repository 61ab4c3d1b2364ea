//! The settings of the identity provider.

use std::time::Duration;

use moka::future::Cache;
use openidconnect::{ClientId, ClientSecret, IssuerUrl, Scope};
use thiserror::Error;
use triton_http::private;

use super::{
    Provider,
    allowed_claims::{AllowedClaim, is_split_ldap_name},
};

/// The time after which the provider's description is read again, so that withdrawn keys stop working.
const DESCRIPTION_MAX_AGE: Duration = Duration::from_secs(5 * 60);

/// The identity provider. Flatten this into a service's arguments. An empty text counts as not set.
#[derive(Debug, Clone, Default, clap::Args)]
#[expect(clippy::struct_field_names, reason = "the names are those of the flags")]
pub struct ProviderArgs {
    /// The identity provider with which people can sign in (`OpenID` Connect), such as
    /// `https://login.example.com/realms/school`
    #[arg(long, env = "TRITON_OIDC_ISSUER", value_name = "URL", default_value = "", hide_default_value = true)]
    oidc_issuer: String,
    /// The id of this installation at the identity provider
    #[arg(long, env = "TRITON_OIDC_CLIENT_ID", value_name = "TEXT", default_value = "", hide_default_value = true)]
    oidc_client_id: String,
    /// A file with the secret of this installation at the identity provider
    #[arg(
        long,
        env = "TRITON_OIDC_CLIENT_SECRET_FILE",
        value_name = "FILE",
        default_value = "",
        hide_default_value = true
    )]
    oidc_client_secret_file: String,
    /// The name of the identity provider on the sign-in page
    #[arg(long, env = "TRITON_OIDC_NAME", value_name = "TEXT", default_value = "single sign-on")]
    oidc_name: String,
    /// More scopes to request, separated by commas. Some providers send groups only for the scope `groups`
    #[arg(long, env = "TRITON_OIDC_SCOPES", value_name = "NAME,...", default_value = "", hide_default_value = true)]
    oidc_scopes: String,
    /// The claim with a person's groups. They replace the groups of the account at each sign-in
    #[arg(long, env = "TRITON_OIDC_GROUPS_CLAIM", value_name = "NAME", default_value = "", hide_default_value = true)]
    oidc_groups_claim: String,
    /// People with one of these claims get an account without an invitation, such as `groups=staff` or `hd=example.com`
    #[arg(
        long,
        env = "TRITON_OIDC_ALLOW",
        value_name = "CLAIM=VALUE,...",
        default_value = "",
        hide_default_value = true
    )]
    oidc_allow: String,
    /// Like `--oidc-allow`, but one claim whose value may contain commas, such as `groups=cn=staff,dc=example`. Repeat
    /// the option for several claims. In the variable, write one on each line
    #[arg(long, env = "TRITON_OIDC_ALLOW_CLAIM", value_name = "CLAIM=VALUE")]
    oidc_allow_claim: Vec<String>,
}

/// The settings of the identity provider are unusable.
#[derive(Debug, Error)]
pub enum ProviderError {
    /// The URL of the provider is invalid.
    #[error("--oidc-issuer (TRITON_OIDC_ISSUER): `{0}` is not a URL")]
    Issuer(String),
    /// The id of this installation is missing.
    #[error("--oidc-client-id (TRITON_OIDC_CLIENT_ID) is missing. The identity provider shows it")]
    ClientId,
    /// The file with the secret cannot be read.
    #[error("--oidc-client-secret-file (TRITON_OIDC_CLIENT_SECRET_FILE): cannot read {path}: {source}")]
    Secret {
        /// The file.
        path: String,
        /// The cause.
        source: std::io::Error,
    },
    /// A claim is malformed.
    #[error("--oidc-allow (TRITON_OIDC_ALLOW): {0}. For a value with commas, use --oidc-allow-claim")]
    Allow(String),
    /// A single claim is malformed.
    #[error("--oidc-allow-claim (TRITON_OIDC_ALLOW_CLAIM): {0}")]
    AllowClaim(String),
}

impl ProviderArgs {
    /// The configured provider, if there is one.
    pub fn load(&self) -> Result<Option<Provider>, ProviderError> {
        let if_set = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());
        let Some(issuer) = if_set(&self.oidc_issuer) else { return Ok(None) };
        let issuer = IssuerUrl::new(issuer.clone()).map_err(|_| ProviderError::Issuer(issuer))?;
        let read = |path: String| {
            let text = private::read_password(path.as_ref());
            text.map_err(|source| ProviderError::Secret { path, source })
        };
        let secret = if_set(&self.oidc_client_secret_file).map(read).transpose()?;
        Ok(Some(Provider {
            issuer,
            client_id: ClientId::new(if_set(&self.oidc_client_id).ok_or(ProviderError::ClientId)?),
            client_secret: secret.map(|secret| ClientSecret::new(secret.trim().to_owned())),
            name: self.oidc_name.clone(),
            scopes: list(&self.oidc_scopes).map(|scope| Scope::new(scope.to_owned())).collect(),
            groups_claim: if_set(&self.oidc_groups_claim),
            allowed: self.allowed()?,
            description: Cache::builder().max_capacity(1).time_to_live(DESCRIPTION_MAX_AGE).build(),
        }))
    }

    fn allowed(&self) -> Result<Vec<AllowedClaim>, ProviderError> {
        let listed: Result<Vec<AllowedClaim>, _> = list(&self.oidc_allow).map(str::parse).collect();
        let mut allowed = listed.map_err(ProviderError::Allow)?;
        if is_split_ldap_name(&allowed) {
            let reason = format!("`{}` seems to be one LDAP name, but each comma begins another rule", self.oidc_allow);
            return Err(ProviderError::Allow(reason));
        }
        let lines = self.oidc_allow_claim.iter().flat_map(|text| text.lines()).map(str::trim);
        for line in lines.filter(|line| !line.is_empty()) {
            allowed.push(line.parse().map_err(ProviderError::AllowClaim)?);
        }
        Ok(allowed)
    }
}

fn list(text: &str) -> impl Iterator<Item = &str> {
    text.split(',').map(str::trim).filter(|entry| !entry.is_empty())
}
