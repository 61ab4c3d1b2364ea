//! Access tokens, lists of members, and scores.

use axum::{
    Json,
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use jiff::Timestamp;
use serde_json::{Value, json};

use super::{
    Complaint, CourseRole, Dialect, Incoming, LearningPlatform, MEMBERS_SCOPE, SCORE_SCOPE, Shared, contains,
    decode_form, now, require, text,
};

const MEMBERS_TYPE: &str = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json";
const SCORE_TYPE: &str = "application/vnd.ims.lis.v1.score+json";
const MEMBERS_PER_PAGE: usize = 2;

/// The way in which the platform answers requests for members.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum MemberList {
    /// All members, two on each page.
    #[default]
    Complete,
    /// Every page fails.
    Failing,
    /// The second page fails.
    Partial,
    /// One page without members.
    Empty,
}

pub(super) struct AccessToken {
    scopes: Vec<String>,
    ends_at_second: i64,
}

impl LearningPlatform {
    /// Changes the answers to requests for members.
    pub fn set_member_list(&self, list: MemberList) {
        self.shared.books().member_list = list;
    }

    /// Takes a person out of a course.
    pub fn unenrol(&self, subject: &str, course: &str) {
        self.shared.books().members.get_mut(course).unwrap().remove(subject);
    }

    /// Lists a member as inactive.
    pub fn suspend(&self, subject: &str, course: &str) {
        self.shared.books().members.get_mut(course).unwrap().insert(subject.to_owned(), None);
    }

    /// Answers the next scores with 503.
    pub fn fail_scores(&self, count: usize) {
        self.shared.books().failing_scores = count;
    }

    /// The accepted scores in their order.
    pub fn scores(&self) -> Vec<Value> {
        self.shared.books().scores.iter().map(|(_, score)| score.clone()).collect()
    }
}

pub(super) fn members_url(shared: &Shared, course: &str) -> String {
    let rest = shared
        .dialect
        .choose(format!("CourseSection/{course}/bindings/1/memberships"), format!("{course}/names_and_roles"));
    format!("{}{}{rest}", shared.origin, shared.dialect.services_path())
}

/// The addresses of a course's line items, and of one of them.
pub(super) fn line_item_urls(shared: &Shared, course: &str, item: &str) -> [String; 2] {
    let course = format!("{}{}{course}", shared.origin, shared.dialect.services_path());
    shared.dialect.choose(
        [format!("{course}/lineitems?type_id=1"), format!("{course}/lineitems/{item}/lineitem?type_id=1")],
        [format!("{course}/line_items"), format!("{course}/line_items/{item}")],
    )
}

pub(super) async fn issue_token(shared: &Shared, request: &Incoming) -> Result<Response, Complaint> {
    require(request.header("content-type").starts_with("application/x-www-form-urlencoded"), "the body is a form")?;
    let form = decode_form(&request.body);
    require(form["grant_type"] == "client_credentials", "the grant is `client_credentials`")?;
    let assertion_type = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
    require(form["client_assertion_type"] == assertion_type, "the assertion is a JWT")?;
    let claims = shared.verified(text(&form["client_assertion"])).await?;
    require(claims["sub"] == shared.client_id, "`sub` is the client id")?;
    let own_url = format!("{}{}", shared.origin, shared.dialect.token_path());
    require(contains(&claims["aud"], &own_url), "`aud` is the address for tokens")?;
    let scopes: Vec<String> = text(&form["scope"]).split(' ').map(str::to_owned).collect();
    let permitted = shared.tool().scopes;
    require(scopes.iter().all(|scope| permitted.contains(scope)), "the tool has registered the scopes")?;

    let (mut books, id) = (shared.books(), text(&claims["jti"]));
    require(!id.is_empty() && books.assertion_ids.insert(id.to_owned()), "`jti` is new")?;
    let (token, seconds) = (uuid::Uuid::new_v4().to_string(), shared.dialect.choose(60, 3600));
    let answer = json!({"access_token": token, "token_type": "Bearer", "expires_in": seconds, "scope": form["scope"]});
    books.access_tokens.insert(token, AccessToken { scopes, ends_at_second: now() + seconds });
    Ok(Json(answer).into_response())
}

pub(super) fn list_members(shared: &Shared, path: &str, request: &Incoming) -> Result<Response, Complaint> {
    authorize(shared, request, MEMBERS_SCOPE)?;
    let course = path.trim_start_matches("CourseSection/").split('/').next().unwrap();
    let url = members_url(shared, course);
    require(url.ends_with(request.uri.path()), "the address is that of a list of members")?;
    require(request.header("accept") == MEMBERS_TYPE, "the request accepts a membership container")?;
    let page: usize = text(&request.query()["page"]).parse().unwrap_or(1);
    let books = shared.books();
    let all: Vec<_> = match books.member_list {
        MemberList::Failing => return Ok(StatusCode::INTERNAL_SERVER_ERROR.into_response()),
        MemberList::Partial if page > 1 => return Ok(StatusCode::BAD_GATEWAY.into_response()),
        MemberList::Empty => Vec::new(),
        MemberList::Complete | MemberList::Partial => books.members.get(course).into_iter().flatten().collect(),
    };
    let members = all.iter().skip((page - 1) * MEMBERS_PER_PAGE).take(MEMBERS_PER_PAGE).map(|(subject, role)| {
        let status = if role.is_some() { "Active" } else { "Inactive" };
        let role = role.unwrap_or(CourseRole::Learner);
        // Moodle's lists have the short names of roles.
        json!({"user_id": subject, "status": status, "roles": [shared.dialect.choose(format!("{role:?}"), role.uri())]})
    });
    let body = json!({"id": url, "context": {"id": course}, "members": members.collect::<Vec<_>>()});
    let link = |number: usize, relation: &str| format!("<{url}?page={number}&per_page=2>; rel=\"{relation}\"");
    let mut links = shared.dialect.choose(Vec::new(), vec![link(page, "current"), link(1, "first")]);
    if page * MEMBERS_PER_PAGE < all.len() {
        links.insert(links.len() / 2, link(page + 1, "next"));
    }
    let links = (!links.is_empty()).then(|| [("link", links.join(","))]);
    Ok((links, [("content-type", MEMBERS_TYPE)], body.to_string()).into_response())
}

pub(super) fn accept_score(shared: &Shared, path: &str, request: &Incoming) -> Result<Response, Complaint> {
    let dialect = shared.dialect;
    authorize(shared, request, SCORE_SCOPE)?;
    require(path.ends_with(dialect.choose("/lineitem/scores", "/scores")), "the path ends with `/scores`")?;
    require(request.uri.query() == dialect.choose(Some("type_id=1"), None), "the line item's query is kept")?;
    require(request.header("content-type") == SCORE_TYPE, "the body has the type of a score")?;
    let score: Value = serde_json::from_str(&request.body).unwrap_or_default();
    let time = check_score(&score)?;
    let mut books = shared.books();
    let course = books.members.get(path.split('/').next().unwrap());
    if course.and_then(|members| members.get(text(&score["userId"]))) != Some(&Some(CourseRole::Learner)) {
        let status = dialect.choose(StatusCode::BAD_REQUEST, StatusCode::UNPROCESSABLE_ENTITY);
        return Err(Complaint(status, "only learners have scores"));
    }
    if books.failing_scores > 0 {
        books.failing_scores -= 1;
        return Ok(StatusCode::SERVICE_UNAVAILABLE.into_response());
    }
    let before = books.scores.iter().rfind(|(item, other)| item == path && other["userId"] == score["userId"]);
    if let Some(before) = before.and_then(|(_, other)| check_score(other).ok()) {
        if dialect == Dialect::Moodle && before.as_second() >= time.as_second() {
            return Ok(StatusCode::CONFLICT.into_response());
        }
        require(before <= time, "a score is not older than the one before")?;
    }
    books.scores.push((path.to_owned(), score));
    Ok(dialect
        .choose(String::new(), json!({"resultUrl": format!("{}/results/1", shared.origin)}).to_string())
        .into_response())
}

/// Returns the time of a valid score.
fn check_score(score: &Value) -> Result<Timestamp, Complaint> {
    let progress = ["Initialized", "Started", "InProgress", "Submitted", "Completed"];
    require(progress.contains(&text(&score["activityProgress"])), "`activityProgress` is known")?;
    require(score["gradingProgress"] == "FullyGraded", "only a fully graded score reaches the gradebook")?;
    let points = score["scoreGiven"].as_f64().zip(score["scoreMaximum"].as_f64());
    require(
        points.is_some_and(|(given, maximum)| maximum > 0.0 && (0.0..=maximum).contains(&given)),
        "the points fit",
    )?;
    let time = text(&score["timestamp"]);
    time.parse().map_err(|_| Complaint(StatusCode::BAD_REQUEST, "`timestamp` follows ISO 8601"))
}

fn authorize(shared: &Shared, request: &Incoming, scope: &str) -> Result<(), Complaint> {
    let books = shared.books();
    let token = books.access_tokens.get(request.bearer()).filter(|token| now() < token.ends_at_second);
    let is_allowed = token.is_some_and(|token| token.scopes.iter().any(|granted| granted == scope));
    is_allowed.then_some(()).ok_or(Complaint(StatusCode::UNAUTHORIZED, "the bearer is a current token with the scope"))
}
