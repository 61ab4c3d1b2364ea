//! The platform's side of dynamic registration.

use axum::{
    Json,
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use reqwest::Url;
use serde_json::{Value, json};

use super::{
    Complaint, Dialect, Incoming, LearningPlatform, MEMBERS_SCOPE, RESULTS_SCOPE, SCORE_SCOPE, Shared, Tool, contains,
    encode_form, require, text,
};

const TOOL_CONFIGURATION: &str = "https://purl.imsglobal.org/spec/lti-tool-configuration";
const REGISTRATION_TOKEN: &str = "eyJhbGciOiJIUzI1NiJ9.registration.token";
const CANVAS_PLACEMENTS: [&str; 5] =
    ["course_navigation", "assignment_selection", "link_selection", "editor_button", "module_menu_modal"];

impl LearningPlatform {
    /// The address that the platform opens after an administrator has pasted `link`.
    pub fn registration_url(&self, link: &str) -> String {
        let Shared { origin, dialect, .. } = &*self.shared;
        let query = dialect.choose(String::new(), format!("?registration_token={REGISTRATION_TOKEN}"));
        let configuration = format!("{origin}{}{query}", dialect.configuration_path());
        let fields = [("openid_configuration", configuration.as_str()), ("registration_token", REGISTRATION_TOKEN)];
        format!("{link}?{}", encode_form(&fields))
    }

    /// Lets the tool register once more with the same client id, as Moodle's button "Update" does.
    pub fn expect_update(&self) {
        self.shared.books().expects_update = true;
    }

    /// Returns true if a tool was added or has registered.
    pub fn has_tool(&self) -> bool {
        self.shared.books().tool.is_some()
    }
}

pub(super) fn configuration(shared: &Shared, request: &Incoming) -> Result<Response, Complaint> {
    let Shared { origin, issuer, dialect, .. } = shared;
    if *dialect == Dialect::Canvas {
        require_token(request)?;
    }
    let placements = dialect.choose(json!(["ContentArea"]), json!(CANVAS_PLACEMENTS));
    let mut product = json!({
        "product_family_code": dialect.choose("moodle", "canvas"),
        "version": dialect.choose("4.4dev (Build: 20231124)", "vCloud"),
        "messages_supported": [{"type": "LtiResourceLinkRequest"}, {"type": "LtiDeepLinkingRequest", "placements": placements}],
        "variables": ["Context.id", "ResourceLink.id"],
    });
    if *dialect == Dialect::Canvas {
        product["https://canvas.instructure.com/lti/account_name"] = "Test University".into();
    }
    let configuration = json!({
        "issuer": issuer,
        "authorization_endpoint": format!("{origin}{}", dialect.auth_path()),
        "registration_endpoint": format!("{origin}{}", dialect.registration_path()),
        "jwks_uri": format!("{origin}{}", dialect.keys_path()),
        "token_endpoint": format!("{origin}{}", dialect.token_path()),
        "token_endpoint_auth_methods_supported": ["private_key_jwt"],
        "token_endpoint_auth_signing_alg_values_supported": ["RS256"],
        "scopes_supported": [SCORE_SCOPE, RESULTS_SCOPE, MEMBERS_SCOPE, "openid"],
        "response_types_supported": ["id_token"],
        "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": ["RS256"],
        "claims_supported": ["sub", "iss", "name", "given_name", "family_name", "email"],
        "https://purl.imsglobal.org/spec/lti-platform-configuration": product,
    });
    Ok(Json(configuration).into_response())
}

pub(super) fn register(shared: &Shared, request: &Incoming) -> Result<Response, Complaint> {
    require_token(request)?;
    let is_update = std::mem::take(&mut shared.books().expects_update);
    require(is_update || shared.books().tool.is_none(), "a registration token works once")?;
    require(request.header("content-type").starts_with("application/json"), "a registration is JSON")?;
    let mut client: Value = serde_json::from_str(&request.body).unwrap_or_default();
    check_client(&client)?;
    let settings = &client[TOOL_CONFIGURATION];
    let privacy = text(&settings["https://canvas.instructure.com/lti/privacy_level"]);
    let messages = settings["messages"].as_array().map_or(&[][..], Vec::as_slice);
    let picker = messages.iter().find(|message| message["type"] == "LtiDeepLinkingRequest");
    require(picker.is_some(), "only a tool that announces deep linking appears in the editor")?;
    if shared.dialect == Dialect::Canvas {
        let is_placed = |place: &&str| picker.is_some_and(|message| contains(&message["placements"], place));
        require(CANVAS_PLACEMENTS.iter().any(is_placed), "deep linking has a placement")?;
    }
    shared.books().tool = Some(Tool {
        login_url: text(&client["initiate_login_uri"]).to_owned(),
        target_url: text(&settings["target_link_uri"]).to_owned(),
        redirect_urls: client["redirect_uris"].as_array().into_iter().flatten().map(|url| text(url).into()).collect(),
        keys_url: text(&client["jwks_uri"]).to_owned(),
        scopes: text(&client["scope"]).split(' ').map(str::to_owned).collect(),
        gets_names: shared
            .dialect
            .choose(contains(&settings["claims"], "name"), matches!(privacy, "public" | "name_only")),
    });
    client["client_id"] = shared.client_id.as_str().into();
    // Canvas creates a deployment only later, when an administrator installs the tool.
    if shared.dialect == Dialect::Moodle {
        client["scope"] =
            format!("{} https://purl.imsglobal.org/spec/lti-ags/scope/lineitem", text(&client["scope"])).into();
        client[TOOL_CONFIGURATION]["deployment_id"] = shared.dialect.deployment().into();
    }
    Ok(Json(client).into_response())
}

fn check_client(client: &Value) -> Result<(), Complaint> {
    let settings = &client[TOOL_CONFIGURATION];
    require(client["application_type"] == "web", "`application_type` is `web`")?;
    require(client["token_endpoint_auth_method"] == "private_key_jwt", "the method is `private_key_jwt`")?;
    require(client["response_types"] == json!(["id_token"]), "`response_types` lists `id_token`")?;
    let has_grants = ["implicit", "client_credentials"].iter().all(|grant| contains(&client["grant_types"], grant));
    require(has_grants, "`grant_types` lists both grants")?;
    require(!text(&client["client_name"]).is_empty() && client["scope"].is_string(), "a tool has a name and scopes")?;
    require(settings["claims"].is_array() && settings["messages"].is_array(), "claims and messages are lists")?;
    let domain = text(&settings["domain"]);
    require(!domain.is_empty() && !domain.contains('/'), "`domain` has no scheme and no path")?;
    let urls =
        [&client["initiate_login_uri"], &client["jwks_uri"], &client["redirect_uris"][0], &settings["target_link_uri"]];
    require(
        urls.iter().all(|url| Url::parse(text(url)).is_ok() && text(url).contains(domain)),
        "addresses are in the domain",
    )
}

fn require_token(request: &Incoming) -> Result<(), Complaint> {
    let refusal = Complaint(StatusCode::UNAUTHORIZED, "the registration token is the bearer");
    (request.bearer() == REGISTRATION_TOKEN).then_some(()).ok_or(refusal)
}
