//! Access tokens and lists of members.

use axum::{
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use serde_json::json;

use super::{
    Complaint, CourseRole, Dialect, Incoming, LearningPlatform, MEMBERS_SCOPE, Shared, contains, decode_form, require,
    text,
};

const MEMBERS_TYPE: &str = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json";
const CANVAS_MEMBERS_PER_PAGE: usize = 2;
const TOKEN_SECONDS: i64 = 3600;

/// The way in which the platform answers requests for members.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum MemberList {
    /// All members. Moodle has one page, and Canvas two members on each.
    #[default]
    Complete,
    /// Every page fails.
    Failing,
    /// Moodle's page breaks off, and the second one of Canvas fails.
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

    /// Takes a person out of a course. Moodle also empties their grades.
    pub fn unenrol(&self, subject: &str, course: &str) {
        let mut books = self.shared.books();
        books.members.get_mut(course).unwrap().remove(subject);
        if self.shared.dialect == Dialect::Moodle {
            books.grades.retain(|[place, _, person], _| place != course || person != subject);
        }
    }

    /// Suspends an enrolment. Moodle leaves it out of the list, and Canvas calls it inactive.
    pub fn suspend(&self, subject: &str, course: &str) {
        self.shared.books().members.get_mut(course).unwrap().insert(subject.to_owned(), None);
    }

    /// Cannot load the tool's keys from now on, like a Moodle whose tool has a private address.
    pub fn block_tool(&self) {
        self.shared.books().blocks_tool = true;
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
    if shared.books().blocks_tool {
        return Ok(StatusCode::NOT_FOUND.into_response());
    }
    let claims = shared.verified(text(&form["client_assertion"])).await?;
    require(claims["sub"] == shared.client_id, "`sub` is the client id")?;
    let own_url = format!("{}{}", shared.origin, shared.dialect.token_path());
    require(contains(&claims["aud"], &own_url), "`aud` is the address for tokens")?;
    let scopes: Vec<String> = text(&form["scope"]).split(' ').map(str::to_owned).collect();
    let permitted = shared.tool().scopes;
    require(scopes.iter().all(|scope| permitted.contains(scope)), "the tool has registered the scopes")?;

    let (mut books, id) = (shared.books(), text(&claims["jti"]));
    require(!id.is_empty() && books.assertion_ids.insert(id.to_owned()), "`jti` is new")?;
    let token = uuid::Uuid::new_v4().to_string();
    let answer =
        json!({"access_token": token, "token_type": "Bearer", "expires_in": TOKEN_SECONDS, "scope": form["scope"]});
    books.access_tokens.insert(token, AccessToken { scopes, ends_at_second: shared.now() + TOKEN_SECONDS });
    Ok(([("content-type", shared.dialect.choose("text/html", "application/json"))], answer.to_string()).into_response())
}

pub(super) fn list_members(shared: &Shared, path: &str, request: &Incoming) -> Result<Response, Complaint> {
    authorize(shared, request, MEMBERS_SCOPE)?;
    let course = path.trim_start_matches("CourseSection/").split('/').next().unwrap();
    let url = members_url(shared, course);
    require(url.ends_with(request.uri.path()), "the address is that of a list of members")?;
    require(request.header("accept") == MEMBERS_TYPE, "the request accepts a membership container")?;
    let page: usize = text(&request.query()["page"]).parse().unwrap_or(1);
    let books = shared.books();
    let is_moodle = shared.dialect == Dialect::Moodle;
    let mut all: Vec<_> = match books.member_list {
        MemberList::Failing => return Ok(StatusCode::INTERNAL_SERVER_ERROR.into_response()),
        MemberList::Partial if is_moodle => return Ok(r#"{"members": [{"user_id": "2"}"#.into_response()),
        MemberList::Partial if page > 1 => return Ok(StatusCode::BAD_GATEWAY.into_response()),
        MemberList::Empty => Vec::new(),
        MemberList::Complete | MemberList::Partial => books.members.get(course).into_iter().flatten().collect(),
    };
    all.retain(|(_, role)| role.is_some() || !is_moodle);
    let per_page = shared.dialect.choose(all.len(), CANVAS_MEMBERS_PER_PAGE);
    let members = all.iter().skip((page - 1) * per_page).take(per_page).map(|(subject, role)| {
        let status = if role.is_some() { "Active" } else { "Inactive" };
        let role = role.unwrap_or(CourseRole::Learner);
        let short = if role == CourseRole::Instructor { "Instructor" } else { "Learner" };
        json!({"user_id": subject, "status": status, "roles": [shared.dialect.choose(short.to_owned(), role.uri())]})
    });
    let body = json!({"id": url, "context": {"id": course}, "members": members.collect::<Vec<_>>()});
    let link = |number: usize, relation: &str| format!("<{url}?page={number}&per_page=2>; rel=\"{relation}\"");
    let mut links = shared.dialect.choose(Vec::new(), vec![link(page, "current"), link(1, "first")]);
    if page * per_page < all.len() {
        links.insert(links.len() / 2, link(page + 1, "next"));
    }
    let links = (!links.is_empty()).then(|| [("link", links.join(","))]);
    Ok((links, [("content-type", MEMBERS_TYPE)], body.to_string()).into_response())
}

pub(super) fn authorize(shared: &Shared, request: &Incoming, scope: &str) -> Result<(), Complaint> {
    let books = shared.books();
    let token = books.access_tokens.get(request.bearer()).filter(|token| shared.now() < token.ends_at_second);
    let is_allowed = token.is_some_and(|token| token.scopes.iter().any(|granted| granted == scope));
    is_allowed.then_some(()).ok_or(Complaint(StatusCode::UNAUTHORIZED, "the bearer is a current token with the scope"))
}
