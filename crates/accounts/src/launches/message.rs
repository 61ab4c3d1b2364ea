//! Checks and reads the signed message of a launch.

use jiff::Timestamp;
use openidconnect::ClaimsVerificationError as Invalid;
use serde_json::Value;
use triton_records::CourseId;

use super::{EditorRequest, Grading, Launch, PlatformRecord, Refusal, platform::is_foreign_id, quoted};
use crate::single_sign_on::id_token;

const CLAIM: &str = "https://purl.imsglobal.org/spec/lti/claim/";
const EDITOR_CLAIM: &str = "https://purl.imsglobal.org/spec/lti-dl/claim/deep_linking_settings";
const GRADES_CLAIM: &str = "https://purl.imsglobal.org/spec/lti-ags/claim/endpoint";
const MEMBERS_CLAIM: &str = "https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice";
const RESULTS_SCOPE: &str = "https://purl.imsglobal.org/spec/lti-ags/scope/result.readonly";
const ROLES: &str = "http://purl.imsglobal.org/vocab/lis/v2/";
/// The maximum size of the data that an editor wants back. The session stores it.
const EDITOR_DATA_BYTES_MAX: usize = 8 * 1024;
/// A longer language tag is ignored.
const LOCALE_BYTES_MAX: usize = 35;
/// Replaces the id of Moodle's guest. Under that id, guests could write comments with earlier releases.
const GUEST_SUBJECT: &str = "guest of Moodle";

/// A launch that a platform has signed for this installation.
#[derive(Debug, Clone)]
#[expect(clippy::struct_excessive_bools, reason = "these facts are independent")]
pub struct LaunchMessage {
    pub(super) subject: String,
    pub(super) name: Option<String>,
    pub(super) course: CourseId,
    pub(super) title: Option<String>,
    pub(super) members_url: Option<String>,
    pub(super) teaches: bool,
    pub(super) administers: bool,
    is_guest: bool,
    locale: Option<String>,
    custom: Value,
    editor: Option<EditorRequest>,
    line_item: Option<String>,
    offers_results: bool,
}

impl LaunchMessage {
    /// Checks a token with the platform's public keys. After the reason `signature`, newer keys may help.
    pub fn verify(
        token: &str,
        platform: &PlatformRecord,
        keys: &Value,
        nonce: &str,
        now: Timestamp,
    ) -> Result<Self, Refusal> {
        let keys = serde_json::from_value(keys.clone())
            .map_err(|_| Refusal::new("keys", "The platform's `jwks_url` does not answer with a list of keys."))?;
        let claims = id_token::verified_payload(token, (&platform.issuer, &platform.client_id), keys, nonce, now);
        Self::read(&claims.map_err(|error| refusal_of(&error, token))?.into(), platform)
    }

    fn read(claims: &Value, platform: &PlatformRecord) -> Result<Self, Refusal> {
        let claim = |name: &str| &claims[format!("{CLAIM}{name}")];
        let (version, kind) = (claim("version").as_str(), claim("message_type").as_str().unwrap_or_default());
        if version != Some("1.3.0") || !matches!(kind, "LtiResourceLinkRequest" | "LtiDeepLinkingRequest") {
            let detail =
                format!("Only links and deep linking of LTI 1.3.0 work here, not the message {}.", quoted(kind));
            return Err(Refusal::new("request", detail));
        }
        let deployment = id(claim("deployment_id"));
        let Some(known) = deployment.clone().filter(|id| platform.deployment_ids.contains(id)) else {
            let named = quoted(deployment.as_deref().unwrap_or_default());
            let detail = format!("The deployment {named} is unknown. An administrator can add it to the platform.");
            return Err(Refusal { deployment, ..Refusal::new("deployment", detail) });
        };
        let subject = id(&claims["sub"]).ok_or_else(nobody)?;
        let no_course = || Refusal::new("course", "The launch names no course. Open the link inside a course.");
        let context = id(&claim("context")["id"]).ok_or_else(no_course)?;
        let roles: Vec<&str> = claim("roles").as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        let teaches = roles.iter().any(|role| is_instructor(role));
        let administers =
            teaches && roles.iter().any(|role| role.starts_with(ROLES) && role.ends_with("/person#Administrator"));
        let address = |value: &Value| value.as_str().and_then(|text| platform.address(text)).map(String::from);
        let editor = match kind {
            "LtiDeepLinkingRequest" if teaches => Some(editor(&claims[EDITOR_CLAIM], platform)?),
            "LtiDeepLinkingRequest" => {
                return Err(Refusal::new("role", "Only instructors of the course can choose videos."));
            }
            _ => None,
        };
        let is_guest = !teaches && is_guest(claim("ext"), &subject);
        let scopes = claims[GRADES_CLAIM]["scope"].as_array();
        Ok(Self {
            subject: if is_guest { GUEST_SUBJECT.to_owned() } else { subject },
            name: name(claims),
            is_guest,
            locale: text(&claim("launch_presentation")["locale"]).filter(|tag| tag.len() <= LOCALE_BYTES_MAX),
            offers_results: scopes.is_some_and(|scopes| scopes.iter().any(|scope| scope == RESULTS_SCOPE)),
            course: CourseId { platform: platform.id, deployment: known, context },
            title: text(&claim("context")["title"]).or_else(|| text(&claim("context")["label"])),
            members_url: address(&claims[MEMBERS_CLAIM]["context_memberships_url"]),
            teaches,
            administers,
            editor,
            line_item: address(&claims[GRADES_CLAIM]["lineitem"]),
            custom: claim("custom").clone(),
        })
    }

    /// The part that the session keeps.
    pub(super) fn launch(&self, collection: triton_api::CollectionId) -> Launch {
        let custom = |name: &str| self.custom[name].as_str().map(str::trim);
        let video = custom("video").and_then(|id| id.parse().ok());
        let is_set = |name: &str| custom(name) == Some("true") || self.custom[name] == true;
        let column = self.line_item.clone().filter(|_| video.is_some());
        // Platforms also offer a column for links whose instructor has not asked for one.
        let counts = is_set("counts");
        Launch {
            platform: self.course.platform,
            deployment: self.course.deployment.clone(),
            collection,
            teaches: self.teaches,
            video,
            picked_in: custom("course").and_then(|id| id.parse().ok()),
            has_unused_column: column.is_some() && !counts,
            line_item: column.filter(|_| counts),
            grading: Grading { is_readable: self.offers_results, only_when_finished: is_set("only_when_finished") },
            is_guest: self.is_guest,
            locale: self.locale.clone(),
            editor: self.editor.clone(),
        }
    }
}

/// Returns true for the roles that edit a course. Roles in the institution or the system say nothing about it.
pub(super) fn is_instructor(role: &str) -> bool {
    let name = match role.strip_prefix(ROLES).and_then(|role| role.strip_prefix("membership")) {
        // A sub-role, such as `membership/Instructor#TeachingAssistant`, counts like its role.
        Some(rest) => rest.split(['#', '/']).nth(1).unwrap_or_default(),
        // Moodle's lists of members have the short names.
        None => role,
    };
    matches!(name, "Instructor" | "TeachingAssistant" | "ContentDeveloper" | "Administrator" | "Manager")
}

/// Moodle launches all its guests as one learner. It sends the user name only together with names.
fn is_guest(extensions: &Value, subject: &str) -> bool {
    let is_moodle = extensions["lms"].as_str().is_some_and(|product| product.starts_with("moodle"));
    is_moodle && extensions["user_username"].as_str().map_or(subject == "1", |name| name == "guest")
}

fn name(claims: &Value) -> Option<String> {
    let part = |claim: &str| text(&claims[claim]).filter(|text| is_name(text));
    let parts: Vec<String> = ["given_name", "family_name"].into_iter().filter_map(part).collect();
    part("name").or_else(|| (!parts.is_empty()).then(|| parts.join(" ")))
}

/// ILIAS sends a hyphen for each name that it hides.
pub(super) fn is_name(text: &str) -> bool {
    text.chars().any(char::is_alphanumeric)
}

fn editor(settings: &Value, platform: &PlatformRecord) -> Result<EditorRequest, Refusal> {
    let unusable = |cause: &str| Refusal::new("request", format!("The platform's editor {cause}."));
    let return_url = settings["deep_link_return_url"].as_str().and_then(|text| platform.address(text));
    let return_url = return_url.ok_or_else(|| unusable("names no address with HTTPS for the answer"))?.into();
    if settings["accept_types"].as_array().is_some_and(|types| !types.iter().any(|one| one == "ltiResourceLink")) {
        return Err(unusable("accepts no LTI links here"));
    }
    let data = Some(settings["data"].clone()).filter(|data| !data.is_null());
    if data.as_ref().is_some_and(|data| data.to_string().len() > EDITOR_DATA_BYTES_MAX) {
        return Err(unusable("sends more than 8 KiB of data"));
    }
    // Older versions of Moodle send truth values as text.
    let is = |name: &str, truth: bool| {
        settings[name] == truth || settings[name].as_str().and_then(|text| text.parse().ok()) == Some(truth)
    };
    Ok(EditorRequest {
        return_url,
        data,
        multiple: is("accept_multiple", true),
        can_count: !is("accept_lineitem", false),
    })
}

fn refusal_of(error: &Invalid, token: &str) -> Refusal {
    let cause = quoted(&triton_http::error_chain(error));
    match error {
        Invalid::SignatureVerification(_) | Invalid::Unsupported(_) => Refusal::new(
            "signature",
            format!("The launch is not signed with a key at the platform's `jwks_url`: {cause}."),
        ),
        Invalid::Expired(_) => {
            Refusal::new("expired", "The launch has expired. If this happens again, check the clocks of both servers.")
        }
        Invalid::InvalidAudience(_) | Invalid::InvalidIssuer(_) => {
            Refusal::new("audience", format!("The launch is for another tool, or from another platform: {cause}."))
        }
        Invalid::InvalidNonce(_) => {
            Refusal::new("state", "The token belongs to another launch. Open the link in the course again.")
        }
        _ if id_token::payload(token).is_some_and(|claims| claims.get("sub").is_none_or(Value::is_null)) => nobody(),
        _ => Refusal::new("request", format!("The launch is not a valid id token: {cause}.")),
    }
}

fn nobody() -> Refusal {
    Refusal::new("person", "The launch names nobody. Sign in at the platform first.")
}

/// Some platforms send their ids as numbers.
fn id(value: &Value) -> Option<String> {
    let text = if value.is_number() { value.to_string() } else { value.as_str()?.to_owned() };
    is_foreign_id(&text).then_some(text)
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_roles_in_the_course_make_an_instructor() {
        for role in ["membership#Instructor", "membership/Instructor#TeachingAssistant", "membership#Administrator"] {
            assert!(is_instructor(&format!("{ROLES}{role}")), "{role}");
        }
        for role in [
            "membership#Learner",
            "membership/Learner#Instructor",
            "membership#Mentor",
            "membership",
            "institution/person#Instructor",
            "system/person#Administrator",
        ] {
            assert!(!is_instructor(&format!("{ROLES}{role}")), "{role}");
        }
        assert!(is_instructor("Instructor") && !is_instructor("https://other.example/membership#Instructor"));
    }
}
