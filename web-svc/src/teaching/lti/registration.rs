//! Lets a platform register itself through a link that works once (LTI Dynamic Registration).

use http::{Method, header};
use jiff::{SignedDuration, Timestamp};
use reqwest::RequestBuilder;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use triton_accounts::{
    Identity, NotedChange,
    launches::{PlatformRecord, Refusal},
    links::new_secret,
};
use triton_api::{
    UserId,
    rest::{
        account::NAME_CHARS_MAX,
        lti::{NewPlatform, RegistrationLink, route},
    },
};
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;
use url::Url;

use super::{
    members, platforms,
    requests::{RequestError, SHORT_ANSWER_BYTES_MAX, request, send},
    scores,
};
use crate::{library::site, teaching::Teaching};

const VALID_FOR: SignedDuration = SignedDuration::from_hours(7 * 24);
const TOOL: &str = "https://purl.imsglobal.org/spec/lti-tool-configuration";
const PLATFORM: &str = "https://purl.imsglobal.org/spec/lti-platform-configuration";

#[derive(Serialize, Deserialize)]
struct RegistrationLinkRecord {
    /// The version of this shape.
    v: u32,
    /// The link ends when this person is no longer an administrator.
    created_by: Option<UserId>,
    expires_at: Timestamp,
}

/// The parameters that a platform adds to the link.
#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct RegistrationQuery {
    /// The address of the platform's description.
    pub(crate) openid_configuration: Option<String>,
    /// The platform's permission for one registration.
    registration_token: Option<String>,
}

/// `origin` is the address of this installation.
pub(crate) async fn create_link(app: &Teaching, caller: &Identity, origin: &str) -> Result<RegistrationLink, ApiError> {
    platforms::prepare(app).await?;
    let (token, expires_at) = (new_secret(), app.now() + VALID_FOR);
    let record = RegistrationLinkRecord { v: 1, created_by: caller.user_id(), expires_at };
    app.journal.commit(Change::new().put(RecordKey::registration_link(&token), Expect::Absent, &record)?).await?;
    app.accounts.note(caller, vec![NotedChange::of_access("registration-link-created")]).await;
    Ok(RegistrationLink { url: format!("{origin}{}", route::REGISTER.replace("{token}", &token)), expires_at })
}

/// Only a successful registration spends the link.
pub(crate) async fn register(
    app: &Teaching,
    token: &str,
    query: &RegistrationQuery,
    origin: &str,
) -> Result<PlatformRecord, Refusal> {
    let (maker, spend) = open_link(app, token).await?;
    let Some(text) = &query.openid_configuration else {
        return Err(Refusal::new(
            "request",
            "This link is for a learning platform. Paste it into the platform's settings.",
        ));
    };
    platforms::prepare(app).await?;
    let address = PlatformRecord::web_address(text).ok_or_else(|| failed(&RequestError::Address))?;
    let bearer = query.registration_token.as_deref().filter(|token| !token.is_empty());
    let description = call(request(app, Method::GET, address.clone()).await, bearer).await?;
    let mut new = described(&description, &address)?;
    // Check the addresses before the platform stores anything.
    let unregistered =
        PlatformRecord::new(new.clone(), app.now()).map_err(|error| failed(&error.detail().trim_end_matches('.')))?;
    let endpoint = description["registration_endpoint"].as_str().and_then(|text| unregistered.address(text));
    let endpoint = endpoint.ok_or_else(|| failed(&"the platform names no `registration_endpoint` with HTTPS"))?;
    let tool = tool(&site::read(&app.store).await?.name, origin, &description);
    let answer = call(request(app, Method::POST, endpoint).await.map(|post| post.json(&tool)), bearer).await?;
    new.client_id = id(&answer["client_id"]).ok_or_else(|| failed(&"the platform's answer has no client id"))?;
    new.deployment_ids.extend(id(&answer[TOOL]["deployment_id"]).or_else(|| id(&answer["deployment_id"])));
    let connected = platforms::connect_or_renew(app, &maker, new, spend).await;
    connected.map_err(|error| Refusal { reason: "registration", ..error.into() })
}

/// The maker of a link that works, and the change that spends it.
async fn open_link(app: &Teaching, token: &str) -> Result<(Identity, Change), Refusal> {
    let ended = || Refusal::new("link", "This link was used already, or has expired. Create a new one.");
    let key = RecordKey::registration_link(token);
    let link = app.store.get::<RegistrationLinkRecord>(&key).await?;
    let link = link.filter(|link| link.value.expires_at > app.now()).ok_or_else(ended)?;
    let maker = match link.value.created_by {
        Some(id) => app.accounts.identity_of(id).await?.filter(Identity::is_admin).ok_or_else(ended)?,
        None => Identity::Operator { is_signed: true },
    };
    Ok((maker, Change::new().delete(key, Expect::At(link.revision))))
}

async fn call(request: Result<RequestBuilder, RequestError>, bearer: Option<&str>) -> Result<Value, Refusal> {
    let request = request.map_err(|error| failed(&error))?.header(header::ACCEPT, "application/json");
    let request = if let Some(token) = bearer { request.bearer_auth(token) } else { request };
    Ok(send(request, SHORT_ANSWER_BYTES_MAX).await.map_err(|error| failed(&error))?.body)
}

/// The platform of a description, with a provisional client id.
fn described(description: &Value, address: &Url) -> Result<NewPlatform, Refusal> {
    let text = |name: &str| {
        let missing = || failed(&format!("the platform's description has no `{name}`"));
        description[name].as_str().map(str::to_owned).ok_or_else(missing)
    };
    let issuer = text("issuer")?;
    let of_issuer = Url::parse(&issuer).ok();
    // The schools of Canvas share an issuer, but a school can have its description on its own domain.
    let is_canvas = of_issuer.as_ref().and_then(Url::host_str).is_some_and(|host| host.ends_with(".instructure.com"));
    if !is_canvas && of_issuer.is_none_or(|issuer| issuer.origin() != address.origin()) {
        return Err(failed(&"the description is not on the site of the issuer that it names"));
    }
    let host = address.host_str().unwrap_or_default();
    let family = description[PLATFORM]["product_family_code"].as_str().unwrap_or_default().to_lowercase();
    let product = ["Moodle", "Canvas"].into_iter().find(|product| family.contains(&product.to_lowercase()));
    let name = product.map_or_else(|| host.to_owned(), |product| format!("{product} ({host})"));
    Ok(NewPlatform {
        name: name.chars().take(NAME_CHARS_MAX).collect(),
        issuer,
        client_id: "unregistered".to_owned(),
        deployment_ids: Vec::new(),
        auth_url: text("authorization_endpoint")?,
        token_url: text("token_endpoint")?,
        jwks_url: text("jwks_uri")?,
        frame_origins: vec![address.origin().ascii_serialization()],
        counts_as_accounts: false,
    })
}

/// The description of this installation. It asks for names, but for no e-mail addresses.
fn tool(name: &str, origin: &str, description: &Value) -> Value {
    let launch = format!("{origin}{}", route::LAUNCH);
    let is_offered =
        |scope: &&str| description["scopes_supported"].as_array().is_none_or(|all| all.iter().any(|one| one == *scope));
    let scopes: Vec<&str> =
        [members::SCOPE, scores::SCOPE, scores::RESULTS_SCOPE].into_iter().filter(is_offered).collect();
    let is_canvas =
        description[PLATFORM]["product_family_code"].as_str().is_some_and(|family| family.contains("canvas"));
    let message = |kind: &str, placements: &[&str]| json!({"type": kind, "target_link_uri": launch, "label": name, "placements": placements});
    let messages = if is_canvas {
        let places = ["editor_button", "link_selection", "assignment_selection"];
        vec![message("LtiDeepLinkingRequest", &places), message("LtiResourceLinkRequest", &["course_navigation"])]
    } else {
        vec![message("LtiDeepLinkingRequest", &["ContentArea", "RichTextEditor"])]
    };
    json!({
        "application_type": "web",
        "response_types": ["id_token"],
        "grant_types": ["implicit", "client_credentials"],
        "token_endpoint_auth_method": "private_key_jwt",
        "client_name": name,
        "initiate_login_uri": format!("{origin}{}", route::LOGIN),
        "redirect_uris": [launch],
        "jwks_uri": format!("{origin}{}", route::JWKS),
        "logo_uri": format!("{origin}/app-icon-192.png"),
        "scope": scopes.join(" "),
        TOOL: {
            "domain": origin.split_once("://").map_or(origin, |(_, domain)| domain),
            "target_link_uri": launch,
            "claims": ["iss", "sub", "name", "given_name", "family_name"],
            "messages": messages,
            "https://canvas.instructure.com/lti/privacy_level": "name_only",
        },
    })
}

fn id(value: &Value) -> Option<String> {
    if value.is_number() {
        Some(value.to_string())
    } else {
        value.as_str().filter(|id| !id.is_empty()).map(str::to_owned)
    }
}

fn failed(cause: &impl std::fmt::Display) -> Refusal {
    Refusal::new("registration", format!("The registration has failed: {cause}."))
}
