//! Launches and deep linking, with the steps of the platform and of the browser.

use reqwest::{Client, Response};
use serde_json::{Value, json};

use super::{
    Dialect, LearningPlatform, MEMBERS_SCOPE, Shared, Tool, contains, decode_form, encode_form,
    platform_services::{line_item_urls, members_url},
    text,
};

const CLAIM: &str = "https://purl.imsglobal.org/spec/lti/claim";
const LINKING_CLAIM: &str = "https://purl.imsglobal.org/spec/lti-dl/claim";
const GUEST: &str = "1";
const FORM_TYPE: &str = "application/x-www-form-urlencoded";
/// A tool has to return it unchanged. Moodle's is JSON.
const MESSAGE_HINT: &str = r#"{"cmid":12,"launchid":"ltilaunch3_1 & 2+3"}"#;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CourseRole {
    Learner,
    Instructor,
    /// A non-editing teacher. Moodle launches them as an instructor, and lists them as a learner.
    Assistant,
}

impl CourseRole {
    pub(super) fn uri(self) -> String {
        let name = if self == Self::Learner { "Learner" } else { "Instructor" };
        format!("http://purl.imsglobal.org/vocab/lis/v2/membership#{name}")
    }
}

/// A person's click in a course.
#[derive(Debug, Clone)]
#[must_use]
pub struct Visit {
    pub(super) subject: String,
    pub(super) course: String,
    role: CourseRole,
    /// False if the visit leaves the list of members alone.
    enrols: bool,
    is_picking: bool,
    link: Option<Value>,
}

impl Visit {
    /// A learner opens the tool. The title of the course is `Course {course}`, and their name `Person {subject}`.
    pub fn learner(subject: &str, course: &str) -> Self {
        Self {
            subject: subject.into(),
            course: course.into(),
            role: CourseRole::Learner,
            enrols: true,
            is_picking: false,
            link: None,
        }
    }

    /// The same for an instructor.
    pub fn instructor(subject: &str, course: &str) -> Self {
        Self { role: CourseRole::Instructor, ..Self::learner(subject, course) }
    }

    /// The same for a non-editing teacher.
    pub fn assistant(subject: &str, course: &str) -> Self {
        Self { role: CourseRole::Assistant, ..Self::learner(subject, course) }
    }

    /// The same for Moodle's guest.
    pub fn guest(course: &str) -> Self {
        Self::learner(GUEST, course).without_enrolment()
    }

    /// Has the role only in the launch, like a manager, or a teacher who has switched to the role of a student.
    pub fn without_enrolment(self) -> Self {
        Self { enrols: false, ..self }
    }

    /// Opens the tool from the editor, to pick content.
    pub fn picking(self) -> Self {
        Self { is_picking: true, ..self }
    }

    /// Opens a content item. In Canvas, it has a line item even if the tool asked for none.
    pub fn opening(self, item: &Value) -> Self {
        Self { link: Some(item.clone()), ..self }
    }

    fn custom(&self) -> Value {
        self.link.as_ref().map(|link| link["custom"].clone()).filter(Value::is_object).unwrap_or_else(|| json!({}))
    }

    pub(super) fn link_id(&self) -> String {
        let hash = blake3::hash(format!("{} {}", self.course, self.custom()).as_bytes());
        u32::from_le_bytes(*hash.as_bytes().first_chunk().unwrap()).to_string()
    }
}

/// A launch after the platform's authentication. A test may change any part before it posts it.
#[derive(Debug, Clone)]
pub struct PendingLaunch {
    /// The tool's address for the form.
    pub url: String,
    /// The tool's `state`.
    pub state: String,
    /// The cookies that the login has set.
    pub cookie: String,
    /// The content of the token.
    pub claims: Value,
    origin: String,
    http: Client,
}

impl PendingLaunch {
    /// Posts the form from the platform's page, with further fields.
    pub async fn post(&self, id_token: &str, further: &[(&str, &str)]) -> Response {
        let fields = [("id_token", id_token), ("state", self.state.as_str())];
        let request = self.http.post(&self.url).header("content-type", FORM_TYPE).header("cookie", &self.cookie);
        let request = request.header("origin", &self.origin).header("sec-fetch-site", "cross-site");
        request.body(encode_form(&[&fields[..], further].concat())).send().await.unwrap()
    }
}

impl LearningPlatform {
    /// Goes through a whole launch, and returns the tool's answer.
    pub async fn launch(&self, visit: &Visit) -> Response {
        let pending = self.authenticate(visit).await;
        pending.post(&self.sign(&pending.claims), &[]).await
    }

    /// Begins a launch at the tool. The person is a member of the course from now on.
    pub async fn begin_login(&self, visit: &Visit) -> Response {
        let Shared { dialect, issuer, client_id, origin, http, .. } = &*self.shared;
        let tool = self.shared.tool();
        if visit.enrols {
            let mut books = self.shared.books();
            books.members.entry(visit.course.clone()).or_default().insert(visit.subject.clone(), Some(visit.role));
        }
        let mut fields = vec![
            ("iss", issuer.as_str()),
            ("target_link_uri", tool.target_url.as_str()),
            ("login_hint", visit.subject.as_str()),
            ("lti_message_hint", MESSAGE_HINT),
            ("client_id", client_id.as_str()),
            (dialect.choose("lti_deployment_id", "deployment_id"), dialect.deployment()),
        ];
        if *dialect == Dialect::Canvas {
            fields.extend([("canvas_region", "eu-central-1"), ("lti_storage_target", "post_message_forwarding")]);
        }
        let request = http.post(&tool.login_url).header("content-type", FORM_TYPE).header("origin", origin);
        request.header("sec-fetch-site", "cross-site").body(encode_form(&fields)).send().await.unwrap()
    }

    /// Begins a launch, and checks the tool's authentication request.
    pub async fn authenticate(&self, visit: &Visit) -> PendingLaunch {
        let (shared, answer) = (&*self.shared, self.begin_login(visit).await);
        let headers = answer.headers().clone();
        assert_eq!(answer.status(), 302, "{}", answer.text().await.unwrap());
        let (address, query) = headers["location"].to_str().unwrap().split_once('?').unwrap();
        assert_eq!(address, format!("{}{}", shared.origin, shared.dialect.auth_path()));
        let (request, tool) = (decode_form(query), shared.tool());
        for (name, expected) in [
            ("scope", "openid"),
            ("response_type", "id_token"),
            ("response_mode", "form_post"),
            ("prompt", "none"),
            ("client_id", shared.client_id.as_str()),
            ("login_hint", visit.subject.as_str()),
            ("lti_message_hint", MESSAGE_HINT),
        ] {
            assert_eq!(request[name], expected, "{name}");
        }
        let [url, state, nonce] = ["redirect_uri", "state", "nonce"].map(|name| text(&request[name]).to_owned());
        assert!(tool.redirect_urls.contains(&url) && !state.is_empty() && !nonce.is_empty(), "{request}");
        let cookies = headers.get_all("set-cookie").iter().filter_map(|line| line.to_str().unwrap().split(';').next());
        let (cookie, claims) = (cookies.collect::<Vec<_>>().join("; "), launch_claims(shared, &tool, visit, &nonce));
        PendingLaunch { url, state, cookie, claims, origin: shared.origin.clone(), http: shared.http.clone() }
    }

    /// Checks the form that a tool's picker posts, and returns its content items.
    pub async fn accept_links(&self, return_url: &str, token: &str) -> Vec<Value> {
        let shared = &*self.shared;
        assert_eq!(return_url, linking_settings(shared)["deep_link_return_url"]);
        let claims = shared.verified(token).await.unwrap();
        let claim = |name: &str| &claims[format!("{CLAIM}/{name}")];
        assert!(contains(&claims["aud"], &shared.issuer) && claims["nonce"].is_string(), "{claims}");
        let found = ["message_type", "version", "deployment_id"].map(|name| text(claim(name)));
        assert_eq!(found, ["LtiDeepLinkingResponse", "1.3.0", shared.dialect.deployment()]);
        assert_eq!(claims[format!("{LINKING_CLAIM}/data")], linking_settings(shared)["data"]);
        let items = claims[format!("{LINKING_CLAIM}/content_items")].as_array().cloned().unwrap_or_default();
        assert!(items.len() <= shared.dialect.choose(usize::MAX, 1), "the editor takes one item");
        for item in &items {
            assert!(item["type"] == "ltiResourceLink" && item["title"].is_string(), "{item}");
            assert!(item["url"].is_null() || item["url"] == shared.tool().target_url, "{item}");
            assert!(item["custom"].as_object().is_none_or(|custom| custom.values().all(Value::is_string)), "{item}");
            assert!(item["lineItem"].is_null() || item["lineItem"]["scoreMaximum"].as_f64() > Some(0.0), "{item}");
        }
        items
    }
}

fn launch_claims(shared: &Shared, tool: &Tool, visit: &Visit, nonce: &str) -> Value {
    let (dialect, Visit { subject, course, .. }) = (shared.dialect, visit);
    let mut claims = json!({
        "iss": shared.issuer, "aud": shared.client_id, "sub": subject, "nonce": nonce,
        "iat": shared.now(), "exp": shared.now() + dialect.choose(60, 3600),
    });
    let mut roles = vec![visit.role.uri()];
    if dialect == Dialect::Canvas {
        claims["azp"] = shared.client_id.as_str().into();
        claims["locale"] = "en-GB".into();
        claims["errors"] = json!({"errors": {}});
        // Canvas adds the roles that a person has in other courses.
        let others = ["institution/person#Instructor", "institution/person#Student", "system/person#User"];
        roles.extend(others.map(|role| format!("http://purl.imsglobal.org/vocab/lis/v2/{role}")));
    }
    if tool.gets_names {
        claims["name"] = format!("Person {subject}").into();
    }
    let kind = dialect.choose("CourseSection", "http://purl.imsglobal.org/vocab/lis/v2/course#CourseOffering");
    let message = if visit.is_picking { "LtiDeepLinkingRequest" } else { "LtiResourceLinkRequest" };
    let user_name = if subject == GUEST && !visit.enrols { "guest".to_owned() } else { format!("user{subject}") };
    let extensions = json!({"lms": "moodle-2", "user_username": tool.gets_names.then_some(user_name)});
    for (name, value) in [
        ("version", Some(json!("1.3.0"))),
        ("message_type", Some(json!(message))),
        ("deployment_id", Some(json!(dialect.deployment()))),
        ("target_link_uri", Some(json!(tool.target_url))),
        ("roles", Some(json!(roles))),
        ("context", Some(json!({"id": course, "label": course, "title": format!("Course {course}"), "type": [kind]}))),
        (
            "resource_link",
            (!visit.is_picking).then(|| json!({"id": visit.link_id(), "description": dialect.choose(Some(""), None)})),
        ),
        ("launch_presentation", Some(json!({"document_target": "iframe", "locale": "en"}))),
        ("custom", Some(visit.custom())),
        ("ext", dialect.choose(Some(extensions), None)),
    ] {
        if let Some(value) = value {
            claims[format!("{CLAIM}/{name}")] = value;
        }
    }
    if visit.is_picking {
        claims[format!("{LINKING_CLAIM}/deep_linking_settings")] = linking_settings(shared);
    }
    add_services(&mut claims, shared, tool, visit);
    claims
}

fn add_services(claims: &mut Value, shared: &Shared, tool: &Tool, visit: &Visit) {
    let is_moodle = shared.dialect == Dialect::Moodle;
    let [line_items, line_item] = line_item_urls(shared, &visit.course, &visit.link_id());
    let scopes: Vec<&String> = tool.scopes.iter().filter(|scope| *scope != MEMBERS_SCOPE).collect();
    let mut grades = json!({"scope": scopes, "lineitems": line_items});
    if visit.link.as_ref().is_some_and(|link| link["lineItem"].is_object() || !is_moodle) {
        grades["lineitem"] = line_item.into();
    }
    claims["https://purl.imsglobal.org/spec/lti-ags/claim/endpoint"] = grades;
    let members = members_url(shared, &visit.course);
    if is_moodle {
        claims[format!("{CLAIM}/custom")]["context_memberships_url"] = members.as_str().into();
    }
    if !(is_moodle && visit.is_picking) {
        claims["https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice"] =
            json!({"context_memberships_url": members, "service_versions": ["2.0"]});
    }
}

fn linking_settings(shared: &Shared) -> Value {
    let origin = &shared.origin;
    let moodle = json!({
        "deep_link_return_url": format!("{origin}/mod/lti/contentitem_return.php?course=2&id=1&sesskey=aB3"),
        "accept_types": ["ltiResourceLink"], "accept_presentation_document_targets": ["frame", "iframe", "window"],
        "accept_multiple": true, "auto_create": false, "title": "", "text": "",
    });
    let canvas = json!({
        "deep_link_return_url": format!("{origin}/courses/2/deep_linking_response?placement=assignment_selection"),
        "accept_types": ["ltiResourceLink"], "accept_presentation_document_targets": ["iframe", "window"],
        "accept_media_types": "application/vnd.ims.lti.v1.ltilink", "accept_multiple": false, "auto_create": false,
    });
    shared.dialect.choose(moodle, canvas)
}
