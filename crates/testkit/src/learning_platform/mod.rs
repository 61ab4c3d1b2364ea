//! A strict learning platform on loopback, with the forms that Moodle and Canvas give to LTI 1.3.
//!
//! As Moodle, it has the messages of a running Moodle 4.4dev. As Canvas, it follows the documents and the source. It uses none of
//! our own LTI code. A request that either of them would refuse fails the test when the platform is dropped.

mod platform_gradebook;
mod platform_launches;
mod platform_services;
mod rsa_tokens;
mod tool_registration;

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    sync::{Arc, Mutex, MutexGuard, OnceLock},
};

use axum::{
    Json, Router,
    extract::State,
    http::{HeaderMap, Method, StatusCode, Uri},
    response::{IntoResponse as _, Response},
};
use jiff::Timestamp;
use reqwest::{Client, Url, redirect::Policy};
use serde_json::{Value, json};
use tokio::{net::TcpListener, task::JoinHandle};

use self::{
    platform_gradebook::Grade, platform_launches::CourseRole, platform_services::AccessToken, rsa_tokens::SigningKey,
};
pub use self::{
    platform_launches::{PendingLaunch, Visit},
    platform_services::MemberList,
};

const SCORE_SCOPE: &str = "https://purl.imsglobal.org/spec/lti-ags/scope/score";
const RESULTS_SCOPE: &str = "https://purl.imsglobal.org/spec/lti-ags/scope/result.readonly";
const MEMBERS_SCOPE: &str = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly";

/// The product whose addresses, messages and refusals a platform has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    /// Moodle.
    Moodle,
    /// Canvas.
    Canvas,
}

impl Dialect {
    fn choose<T>(self, moodle: T, canvas: T) -> T {
        if self == Self::Moodle { moodle } else { canvas }
    }

    fn auth_path(self) -> &'static str {
        self.choose("/mod/lti/auth.php", "/api/lti/authorize_redirect")
    }

    fn token_path(self) -> &'static str {
        self.choose("/mod/lti/token.php", "/login/oauth2/token")
    }

    fn keys_path(self) -> &'static str {
        self.choose("/mod/lti/certs.php", "/api/lti/security/jwks")
    }

    fn configuration_path(self) -> &'static str {
        self.choose("/mod/lti/openid-configuration.php", "/api/lti/security/openid-configuration")
    }

    fn registration_path(self) -> &'static str {
        self.choose("/mod/lti/openid-registration.php", "/api/lti/registrations")
    }

    /// The beginning of the paths of a course's services, before its id.
    fn services_path(self) -> &'static str {
        self.choose("/mod/lti/services.php/", "/api/lti/courses/")
    }

    /// The id of the tool's only deployment.
    pub fn deployment(self) -> &'static str {
        self.choose("1", "7:8865aa05b4b79b64a91a86042e43af5ea8ae79eb")
    }
}

/// A running platform with one tool.
pub struct LearningPlatform {
    shared: Arc<Shared>,
    server: JoinHandle<()>,
}

impl LearningPlatform {
    /// Starts a platform on a free port.
    pub async fn start(dialect: Dialect) -> Self {
        Self::start_as(dialect, None).await
    }

    /// Starts another school with the same issuer, as Canvas has them.
    pub async fn start_beside(other: &Self) -> Self {
        Self::start_as(other.shared.dialect, Some(other.shared.issuer.clone())).await
    }

    /// Reads the time from this function instead of the system, for a test that moves the clock of a service.
    pub fn follow(&self, clock: impl Fn() -> Timestamp + Send + Sync + 'static) {
        assert!(self.shared.clock.set(Box::new(clock)).is_ok(), "the platform has a clock already");
    }

    async fn start_as(dialect: Dialect, issuer: Option<String>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let origin = format!("http://127.0.0.1:{port}");
        let shared = Arc::new(Shared {
            dialect,
            issuer: issuer.unwrap_or_else(|| origin.clone()),
            origin,
            client_id: format!("{}{port}", dialect.choose("Kq3xTz8vLw", "100000000")),
            http: Client::builder().no_proxy().redirect(Policy::none()).build().unwrap(),
            books: Mutex::new(Books { keys: vec![SigningKey::generate()], ..Books::default() }),
            clock: OnceLock::new(),
        });
        let router = Router::new().fallback(answer).with_state(Arc::clone(&shared));
        Self { shared, server: tokio::spawn(async { axum::serve(listener, router).await.unwrap() }) }
    }

    /// `http://127.0.0.1:port`.
    pub fn origin(&self) -> &str {
        &self.shared.origin
    }

    /// Enters the tool at this origin by hand. Returns the request that connects the platform there.
    pub fn add_tool(&self, origin: &str) -> Value {
        let Shared { dialect, issuer, client_id, origin: own, .. } = &*self.shared;
        self.shared.books().tool = Some(Tool {
            login_url: format!("{origin}/lti/login"),
            target_url: format!("{origin}/lti/launch"),
            redirect_urls: vec![format!("{origin}/lti/launch")],
            keys_url: format!("{origin}/lti/jwks"),
            scopes: [SCORE_SCOPE, RESULTS_SCOPE, MEMBERS_SCOPE].map(str::to_owned).into(),
            gets_names: true,
        });
        json!({
            "name": format!("{dialect:?}"), "issuer": issuer, "client_id": client_id, "deployment_ids": [dialect.deployment()],
            "auth_url": format!("{own}{}", dialect.auth_path()),
            "token_url": format!("{own}{}", dialect.token_path()),
            "jwks_url": format!("{own}{}", dialect.keys_path()),
        })
    }

    /// Signs with a new key from now on. The key before it stays published.
    pub fn rotate_key(&self) {
        self.shared.books().keys.push(SigningKey::generate());
    }

    /// Signs any claims with the current key.
    pub fn sign(&self, claims: &Value) -> String {
        let key = self.shared.books().keys.last().unwrap().clone();
        key.sign(claims)
    }
}

impl Drop for LearningPlatform {
    fn drop(&mut self) {
        self.server.abort();
        if !std::thread::panicking() {
            let complaints = std::mem::take(&mut self.shared.books().complaints);
            assert!(complaints.is_empty(), "{:?} refused these requests: {complaints:#?}", self.shared.dialect);
        }
    }
}

struct Shared {
    dialect: Dialect,
    origin: String,
    issuer: String,
    client_id: String,
    http: Client,
    books: Mutex<Books>,
    clock: OnceLock<Box<dyn Fn() -> Timestamp + Send + Sync>>,
}

/// Everything that changes.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent faults")]
struct Books {
    keys: Vec<SigningKey>,
    tool: Option<Tool>,
    /// The roles by course and subject. `None` for a suspended person.
    members: HashMap<String, BTreeMap<String, Option<CourseRole>>>,
    member_list: MemberList,
    assertion_ids: HashSet<String>,
    access_tokens: HashMap<String, AccessToken>,
    /// The accepted scores.
    scores: Vec<Value>,
    /// The grades by course, line item and subject.
    grades: HashMap<[String; 3], Grade>,
    blocks_tool: bool,
    expects_update: bool,
    failing_scores: usize,
    fails_results: bool,
    hides_columns: bool,
    complaints: Vec<String>,
}

#[derive(Clone)]
struct Tool {
    login_url: String,
    target_url: String,
    redirect_urls: Vec<String>,
    keys_url: String,
    scopes: Vec<String>,
    gets_names: bool,
}

impl Shared {
    /// The time in seconds.
    fn now(&self) -> i64 {
        self.clock.get().map_or_else(Timestamp::now, |clock| clock()).as_second()
    }

    fn books(&self) -> MutexGuard<'_, Books> {
        self.books.lock().unwrap()
    }

    fn tool(&self) -> Tool {
        self.books().tool.clone().expect("a tool that was added or has registered")
    }

    /// The claims of a token that the tool has signed with one of its published keys.
    async fn verified(&self, token: &str) -> Result<Value, Complaint> {
        let keys = self.http.get(self.tool().keys_url).send().await.unwrap().json().await.unwrap();
        let claims = rsa_tokens::verify(token, &keys)?;
        let (issued, end) = (claims["iat"].as_i64().unwrap_or(0), claims["exp"].as_i64().unwrap_or(0));
        require(
            issued <= self.now() && self.now() < end && end - issued <= 3600,
            "`iat` and `exp` span now, and an hour at most",
        )?;
        require(claims["iss"] == self.client_id, "`iss` is the client id")?;
        Ok(claims)
    }
}

/// The rule that a request breaks.
#[derive(Debug)]
struct Complaint(StatusCode, &'static str);

fn require(is_met: bool, rule: &'static str) -> Result<(), Complaint> {
    is_met.then_some(()).ok_or(Complaint(StatusCode::BAD_REQUEST, rule))
}

struct Incoming {
    uri: Uri,
    headers: HeaderMap,
    body: String,
}

impl Incoming {
    fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }

    fn bearer(&self) -> &str {
        self.header("authorization").strip_prefix("Bearer ").unwrap_or_default()
    }

    fn query(&self) -> Value {
        decode_form(self.uri.query().unwrap_or_default())
    }
}

async fn answer(
    State(shared): State<Arc<Shared>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: String,
) -> Response {
    let request = Incoming { uri, headers, body };
    route(&shared, &method, &request).await.unwrap_or_else(|Complaint(status, rule)| {
        shared.books().complaints.push(format!("{method} {} {}: {rule}", request.uri, request.body));
        let moodle = match status {
            _ if !request.uri.path().starts_with(shared.dialect.services_path()) => json!({"error": rule}),
            StatusCode::BAD_REQUEST => json!([]),
            _ => json!({"status": status.as_u16(), "reason": rule, "request": {"url": request.uri.to_string()}}),
        };
        (status, Json(shared.dialect.choose(moodle, json!({"errors": {"message": rule}})))).into_response()
    })
}

async fn route(shared: &Shared, method: &Method, request: &Incoming) -> Result<Response, Complaint> {
    let (dialect, path) = (shared.dialect, request.uri.path());
    if dialect == Dialect::Canvas && request.header("user-agent").is_empty() {
        return Err(Complaint(StatusCode::FORBIDDEN, "requests have a User-Agent"));
    }
    match (method.as_str(), path.strip_prefix(dialect.services_path())) {
        ("GET", None) if path == dialect.keys_path() => {
            let keys: Vec<Value> = shared.books().keys.iter().map(SigningKey::public).collect();
            Ok(Json(json!({"keys": keys})).into_response())
        }
        ("GET", None) if path == dialect.configuration_path() => tool_registration::configuration(shared, request),
        ("POST", None) if path == dialect.registration_path() => tool_registration::register(shared, request),
        ("POST", None) if path == dialect.token_path() => platform_services::issue_token(shared, request).await,
        ("GET", Some(rest)) if rest.ends_with("/results") => platform_gradebook::list_results(shared, rest, request),
        ("GET", Some(rest)) => platform_services::list_members(shared, rest, request),
        ("POST", Some(rest)) => platform_gradebook::accept_score(shared, rest, request),
        _ => Err(Complaint(StatusCode::NOT_FOUND, "the address exists")),
    }
}

/// Returns true for this text, or for a list that contains it.
fn contains(value: &Value, text: &str) -> bool {
    value == text || value.as_array().is_some_and(|list| list.iter().any(|item| item == text))
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn encode_form(fields: &[(&str, &str)]) -> String {
    Url::parse_with_params("form:", fields).unwrap().query().unwrap_or_default().to_owned()
}

/// The fields of a form or a query, as an object.
fn decode_form(form: &str) -> Value {
    let url = Url::parse(&format!("form:?{form}")).unwrap();
    url.query_pairs().map(|(name, value)| (name.into_owned(), value.into_owned())).collect()
}
