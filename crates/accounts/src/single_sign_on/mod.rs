//! Signs people in with an identity provider: `OpenID` Connect, the code flow with PKCE.
//!
//! The provider only tells who somebody is. An account is created for people who have an invitation, or whose claims
//! are configured, such as their group. An account belongs to the provider's subject, never to an e-mail address.

mod allowed_claims;
mod discovery;
pub(crate) mod id_token;
mod provider_args;
mod provider_claims;
mod requests;
mod sign_in_cookie;

use std::{collections::BTreeSet, error::Error, sync::Arc};

use moka::future::Cache;
use openidconnect::{
    AccessToken, AccessTokenHash, AuthenticationFlow, AuthorizationCode, ClaimsVerificationError, ClientId,
    ClientSecret, CsrfToken, EndpointMaybeSet, EndpointNotSet, EndpointSet, IssuerUrl, JsonWebKey as _,
    JwsSigningAlgorithm as _, Nonce, OAuth2TokenResponse as _, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl,
    RequestTokenError, Scope, TokenResponse as _,
    core::{
        CoreAuthPrompt, CoreClient, CoreErrorResponseType, CoreIdTokenVerifier, CoreJsonWebKey, CoreResponseType,
        CoreTokenResponse,
    },
};
use triton_http::error_chain;

pub use self::provider_args::{ProviderArgs, ProviderError};
use self::{
    allowed_claims::AllowedClaim,
    discovery::{Description, DiscoveryError, discover},
    requests::{http_client, json_object, token_request},
};
pub(crate) use self::{
    provider_claims::ProviderClaims,
    sign_in_cookie::{SignInCookie, own_path},
};

/// Google documents no `prompt=login`. It can only ask which account to use.
const GOOGLE: &str = "https://accounts.google.com";

/// An identity provider.
#[derive(Debug, Clone)]
pub struct Provider {
    issuer: IssuerUrl,
    client_id: ClientId,
    client_secret: Option<ClientSecret>,
    pub(crate) name: String,
    scopes: Vec<Scope>,
    groups_claim: Option<String>,
    allowed: Vec<AllowedClaim>,
    /// The provider's description of itself, which is read again after a while.
    description: Cache<(), Description>,
}

/// The address of the provider's sign-in page, and what the browser has to bring back.
pub(crate) struct BegunSignIn {
    pub(crate) address: String,
    pub(crate) state: String,
    pub(crate) nonce: String,
    pub(crate) verifier: String,
}

type AnyError = Box<dyn Error + Send + Sync>;
type Client =
    CoreClient<EndpointSet, EndpointNotSet, EndpointNotSet, EndpointNotSet, EndpointMaybeSet, EndpointMaybeSet>;

impl Provider {
    /// Asks the provider for its description, and logs if people can sign in with it.
    pub(crate) async fn check(&self) {
        let configured = self.issuer.as_str();
        match self.description().await {
            Ok(Description { metadata, .. }) => {
                let issuer = metadata.issuer().as_str();
                if issuer != configured {
                    tracing::warn!(
                        "--oidc-issuer (TRITON_OIDC_ISSUER) should be `{issuer}`. Only the last slash differs, so this \
                         service accepts `{configured}`, too"
                    );
                }
                tracing::info!(issuer, "the identity provider is ready");
            }
            Err(error) => {
                let cause = error_chain(&*error);
                tracing::warn!("nobody can sign in with the identity provider {configured}: {cause}");
            }
        }
    }

    /// The provider's addresses and keys. Many sign-ins at once cause a single request.
    async fn description(&self) -> Result<Description, Arc<DiscoveryError>> {
        let read = async {
            let http = http_client().map_err(DiscoveryError::Description)?;
            discover(&http, &self.issuer, self.client_secret.is_some()).await
        };
        self.description.try_get_with((), Box::pin(read)).await
    }

    fn client(&self, description: Description) -> Client {
        CoreClient::from_provider_metadata(description.metadata, self.client_id.clone(), self.client_secret.clone())
    }

    /// Begins a sign-in. The provider sends the browser back to `redirect`. With `must_ask`, the provider asks who the
    /// person is, even if the browser has a session there.
    pub(crate) async fn begin(&self, redirect: String, must_ask: bool) -> Result<BegunSignIn, AnyError> {
        let client = self.client(self.description().await?).set_redirect_uri(RedirectUrl::new(redirect)?);
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let flow = AuthenticationFlow::<CoreResponseType>::AuthorizationCode;
        let mut request = client.authorize_url(flow, CsrfToken::new_random, Nonce::new_random);
        if must_ask {
            let is_google = self.issuer.trim_end_matches('/') == GOOGLE;
            request = request.add_prompt(if is_google { CoreAuthPrompt::SelectAccount } else { CoreAuthPrompt::Login });
        }
        let scopes = ["profile", "email"].map(|scope| Scope::new(scope.to_owned()));
        let scopes = scopes.into_iter().chain(self.scopes.iter().cloned());
        let (address, state, nonce) = request.add_scopes(scopes).set_pkce_challenge(challenge).url();
        Ok(BegunSignIn {
            address: address.into(),
            state: state.into_secret(),
            nonce: nonce.secret().clone(),
            verifier: verifier.into_secret(),
        })
    }

    /// Exchanges the code that the browser brought back for the verified claims of the person.
    pub(crate) async fn finish(
        &self,
        redirect: String,
        code: String,
        nonce: String,
        verifier: String,
    ) -> Result<ProviderClaims, AnyError> {
        let (http, description) = (http_client()?, self.description().await?);
        let user_info = description.metadata.userinfo_endpoint().cloned();
        let client = self.client(description).set_redirect_uri(RedirectUrl::new(redirect)?);
        let exchange = client.exchange_code(AuthorizationCode::new(code))?;
        let send = |request| token_request(http.clone(), request);
        let tokens = match exchange.set_pkce_verifier(PkceCodeVerifier::new(verifier)).request_async(&send).await {
            Err(RequestTokenError::ServerResponse(refusal)) if is_about_client(refusal.error()) => {
                let advice = "Check --oidc-client-id and --oidc-client-secret-file. The secret may have expired";
                return Err(format!("the provider does not accept this installation ({refusal}). {advice}").into());
            }
            tokens => tokens?,
        };
        let nonce = Nonce::new(nonce);
        let claims = match self.verified_claims(&tokens, &client.id_token_verifier(), &nonce) {
            // The provider may have a new key (`OpenID` Connect Core, section 10.1.1).
            Err(error) if is_about_signature(&error) => {
                self.description.invalidate(&()).await;
                let client = self.client(self.description().await?);
                self.verified_claims(&tokens, &client.id_token_verifier(), &nonce)?
            }
            claims => claims?,
        };
        match user_info {
            Some(address) if !self.is_complete(&claims) => {
                with_user_info(claims, &http, address.as_str(), tokens.access_token()).await
            }
            _ => Ok(claims),
        }
    }

    /// The claims of the person, if the provider made the id token for this installation.
    fn verified_claims(
        &self,
        tokens: &CoreTokenResponse,
        verifier: &CoreIdTokenVerifier<'_>,
        nonce: &Nonce,
    ) -> Result<ProviderClaims, AnyError> {
        let id_token = tokens.id_token().ok_or("the provider sent no id token")?;
        let claims = id_token::claims(id_token, verifier, &self.client_id, nonce)?;
        if let Some(expected) = claims.access_token_hash() {
            let algorithm = id_token.signing_alg()?;
            let key = match &self.client_secret {
                Some(secret) if algorithm.uses_shared_secret() => {
                    CoreJsonWebKey::new_symmetric(secret.secret().clone().into_bytes())
                }
                _ => id_token.signing_key(verifier)?.clone(),
            };
            if AccessTokenHash::from_token(tokens.access_token(), algorithm, &key)? != *expected {
                return Err("the access token does not belong to the id token".into());
            }
        }
        ProviderClaims::of(&id_token.to_string()).ok_or_else(|| "the id token has no claims".into())
    }

    /// Returns true if these are all claims that this installation uses.
    fn is_complete(&self, claims: &ProviderClaims) -> bool {
        let configured = self.groups_claim.iter().chain(self.allowed.iter().map(|allowed| &allowed.name));
        let mut used = configured.map(String::as_str).chain(["name", "preferred_username"]);
        used.all(|name| claims.has(name) && (name != "email" || claims.has("email_verified")))
    }

    /// The provider's page for signing out, if it has one.
    pub(crate) async fn sign_out_address(&self) -> Result<Option<String>, AnyError> {
        let Some(mut address) = self.description().await?.end_session_endpoint else { return Ok(None) };
        // There is no address to return to, because providers refuse the sign-out unless that address is registered.
        address.query_pairs_mut().append_pair("client_id", &self.client_id);
        Ok(Some(address.into()))
    }

    /// Returns true if people with these claims get an account without an invitation.
    pub(crate) fn allows(&self, claims: &ProviderClaims) -> bool {
        self.allowed.iter().any(|allowed| allowed.is_met(claims))
    }

    /// The groups of a person, if the provider determines them and has sent them.
    pub(crate) fn groups(&self, claims: &ProviderClaims) -> Option<BTreeSet<String>> {
        let claim = self.groups_claim.as_deref()?;
        if claims.is_left_out(claim) {
            tracing::warn!(
                person = claims.user_name(),
                "the identity provider did not send the groups, because the person has too many"
            );
            return None;
        }
        Some(claims.texts(claim))
    }

    /// Returns true if the provider's groups replace those of an account at each sign-in.
    pub(crate) fn sets_groups(&self) -> bool {
        self.groups_claim.is_some()
    }
}

/// Adds the claims of the provider's `UserInfo` endpoint to those of the id token.
async fn with_user_info(
    claims: ProviderClaims,
    http: &reqwest::Client,
    address: &str,
    token: &AccessToken,
) -> Result<ProviderClaims, AnyError> {
    match json_object(http.get(address).bearer_auth(token.secret())).await {
        Ok(user_info) => claims.completed_with(user_info).ok_or_else(|| "UserInfo describes another person".into()),
        // Without the missing claims, the person would lose their groups until the next sign-in.
        Err(error) if error.is_outage() => Err(format!("UserInfo fails: {}", error_chain(&error)).into()),
        // Some providers, such as AD FS, put everything into the id token and refuse this request.
        Err(error) if claims.has_name() => {
            tracing::warn!(error = error_chain(&error), "cannot read UserInfo, so only the id token counts");
            Ok(claims)
        }
        Err(error) => Err(format!("the id token has no name, and UserInfo fails: {}", error_chain(&error)).into()),
    }
}

fn is_about_client(refusal: &CoreErrorResponseType) -> bool {
    matches!(refusal, CoreErrorResponseType::InvalidClient | CoreErrorResponseType::UnauthorizedClient)
}

fn is_about_signature(error: &AnyError) -> bool {
    matches!(error.downcast_ref(), Some(ClaimsVerificationError::SignatureVerification(_)))
}

#[cfg(test)]
mod tests {
    use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
    use openidconnect::core::CoreJsonWebKeySet;
    use serde_json::json;

    use super::*;

    fn provider() -> Provider {
        Provider {
            issuer: IssuerUrl::new("https://login.example".to_owned()).unwrap(),
            client_id: ClientId::new("tritontube".to_owned()),
            client_secret: None,
            name: String::new(),
            scopes: Vec::new(),
            groups_claim: None,
            allowed: Vec::new(),
            description: Cache::new(1),
        }
    }

    /// An id token without a signature.
    fn id_token(claims: &serde_json::Value) -> String {
        let parts = [&json!({"alg": "RS256"}), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
        format!("{}.", parts.join("."))
    }

    #[test]
    fn id_token_with_several_audiences_must_be_made_for_this_installation() {
        let provider = provider();
        let (client_id, issuer) = (provider.client_id.clone(), provider.issuer.clone());
        let verifier = CoreIdTokenVerifier::new_public_client(client_id, issuer, CoreJsonWebKeySet::new(Vec::new()));
        let verifier = verifier.insecure_disable_signature_check();
        for (audiences, party, is_accepted) in [
            (json!("tritontube"), json!(null), true),
            (json!(["tritontube", "project"]), json!("tritontube"), true),
            (json!(["tritontube", "project"]), json!("other"), false),
            (json!(["tritontube", "project"]), json!(null), false),
        ] {
            let claims = json!({"iss": "https://login.example", "sub": "anna", "aud": audiences, "azp": party,
                                "nonce": "x", "iat": 0, "exp": 4_102_444_800_i64});
            let tokens = json!({"access_token": "x", "token_type": "bearer", "id_token": id_token(&claims)});
            let tokens = serde_json::from_value(tokens).unwrap();
            let answer = provider.verified_claims(&tokens, &verifier, &Nonce::new("x".to_owned()));
            assert_eq!(answer.is_ok(), is_accepted, "{claims}: {answer:?}");
        }
    }
}
