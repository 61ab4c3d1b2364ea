//! Compares the members of courses with the lists of their platforms (Names and Role Provisioning Services).
//!
//! A list only takes rights, and only if all of its pages have arrived. A launch is what gives them.

use std::{collections::HashSet, time::Duration};

use futures_util::future::join_all;
use http::{HeaderMap, Method, header};
use jiff::SignedDuration;
use serde_json::Value;
use thiserror::Error;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_accounts::{
    AuditDetail, Identity, NotedChange,
    launches::{ListedRole, MemberList, PlatformRecord, Refusal},
};
use triton_api::{ProblemType, rest::lti::MemberCheck};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{CollectionRecord, CourseRecord, RecordKey};
use url::Url;

use super::{
    platforms, refusals,
    requests::{Answer, RequestError, request, send_with_token},
};
use crate::{library::collections::noted, teaching::Teaching};

pub(super) const SCOPE: &str = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly";
const MEDIA_TYPE: &str = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json";
const CHECKED_EVERY: SignedDuration = SignedDuration::from_hours(6);
const ROUND_INTERVAL: Duration = Duration::from_secs(5 * 60);
/// A round leaves a platform alone after this many failures in a row.
const FAILURES_MAX: u32 = 5;
/// Moodle sends all members in one page.
const PAGE_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Canvas has 50 members in a page.
const PAGES_MAX: usize = 4_000;
const MEMBERS_MAX: usize = 200_000;
const LIST_TIMEOUT: Duration = Duration::from_secs(15 * 60);

#[derive(Debug, Error)]
pub enum ListError {
    #[error(transparent)]
    Request(#[from] RequestError),
    #[error("{0}")]
    Unusable(&'static str),
}

/// Checks the courses whose turn has come. Only the leader runs this.
pub(crate) struct MemberRounds(pub(crate) Teaching);

impl BackgroundWork for MemberRounds {
    const NAME: &'static str = "check the members of courses";

    async fn wait(&mut self) {
        sleep(ROUND_INTERVAL).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        let round = async {
            let platforms = if self.0.store.is_receiving_records().await? {
                Vec::new()
            } else {
                self.0.accounts.platforms().await?
            };
            join_all(platforms.iter().map(|platform| check_due(&self.0, platform)))
                .await
                .into_iter()
                .collect::<Result<(), _>>()
        };
        if let Some(Err(error)) = stop.run_until_cancelled(round).await {
            tracing::warn!(?error, "cannot check the members of courses; the next round tries again");
        }
    }
}

async fn check_due(app: &Teaching, platform: &PlatformRecord) -> Result<(), ApiError> {
    let mut failures = 0;
    for (_, Stored { value: course, .. }) in
        app.store.list::<CourseRecord>(&RecordKey::courses_prefix(platform.id), u32::MAX).await?
    {
        if course.members_url.is_none() || course.checked_at + CHECKED_EVERY > app.now() {
            continue;
        }
        let collection = app.store.collection(course.collection).await?.filter(|one| one.value.course.is_some());
        let Some(collection) = collection else { continue };
        let checked = Box::pin(check(app, &Identity::Operator { is_signed: false }, &collection.value)).await;
        if let Err(error) = &checked {
            tracing::warn!(collection.id = %course.collection, ?error, "cannot check the members of a course");
        }
        failures = if checked.is_ok() { 0 } else { failures + 1 };
        if failures == FAILURES_MAX {
            break;
        }
    }
    Ok(())
}

/// Ends the access of the people who have left a course.
pub(crate) async fn check(
    app: &Teaching,
    caller: &Identity,
    collection: &CollectionRecord,
) -> Result<MemberCheck, ApiError> {
    let no_list =
        || ApiError::new(ProblemType::Conflict, "No learning platform offers a list of this collection's members.");
    let course = collection.course.as_ref().ok_or_else(no_list)?;
    let platform = platforms::find(app, course.platform).await?.value;
    let address = decide(&*app.journal, || async {
        let Stored { mut value, revision } = app.store.get::<CourseRecord>(&course.key()).await?.ok_or_else(no_list)?;
        let address = value.members_url.clone().filter(|_| value.collection == collection.id).ok_or_else(no_list)?;
        value.checked_at = app.now();
        Ok::<_, ApiError>((address, Some(Change::new().put(course.key(), Expect::At(revision), &value)?)))
    })
    .await?;
    let list = timeout(LIST_TIMEOUT, read(app, &platform, &course.context, &address)).await;
    let list = match list.unwrap_or(Err(ListError::Unusable("the list takes too long"))) {
        Ok(list) => list,
        Err(cause) => {
            let detail = format!("The members of “{}” stay as they are, because {cause}.", collection.title);
            let refusal = Refusal::new("members", detail);
            refusals::note(app, Some(platform.id), &refusal).await;
            return Err(refusal.error);
        }
    };
    let removed = app.accounts.follow_member_list(collection.id, &list).await?;
    if removed > 0 {
        let detail = Some(AuditDetail::new(&removed.to_string()));
        app.accounts.note(caller, vec![NotedChange { detail, ..noted("course-members-removed", collection.id) }]).await;
    }
    Ok(MemberCheck { listed: list.members.len(), removed })
}

async fn read(
    app: &Teaching,
    platform: &PlatformRecord,
    context: &str,
    address: &str,
) -> Result<MemberList, ListError> {
    let first = platform.address(address).ok_or(RequestError::Address)?;
    let mut list = MemberList { requested_at: app.now(), members: std::collections::HashMap::new() };
    let (mut next, mut seen) = (Some(first.clone()), HashSet::new());
    while let Some(url) = next {
        if url.origin() != first.origin() {
            return Err(ListError::Unusable("the list continues on another site"));
        }
        if !seen.insert(url.clone()) || seen.len() > PAGES_MAX || list.members.len() > MEMBERS_MAX {
            return Err(ListError::Unusable("the list has no end"));
        }
        let get = request(app, Method::GET, url.clone()).await?.header(header::ACCEPT, MEDIA_TYPE);
        let Answer { headers, body } = send_with_token(app, (platform, SCOPE), get, PAGE_BYTES_MAX).await?;
        add_page(&mut list, context, &body)?;
        next = next_page(&url, &headers)?;
    }
    if list.members.is_empty() { Err(ListError::Unusable("the list is empty")) } else { Ok(list) }
}

fn add_page(list: &mut MemberList, context: &str, page: &Value) -> Result<(), ListError> {
    let id =
        |value: &Value| if value.is_number() { Some(value.to_string()) } else { value.as_str().map(str::to_owned) };
    if id(&page["context"]["id"]).is_some_and(|id| id != context) {
        return Err(ListError::Unusable("the list is that of another course"));
    }
    for member in page["members"].as_array().ok_or(ListError::Unusable("the answer is no list of members"))? {
        let subject = id(&member["user_id"]).ok_or(ListError::Unusable("a member in the list has no id"))?;
        let status = member["status"].as_str().unwrap_or_default();
        if !["Inactive", "Deleted"].iter().any(|ended| ended.eq_ignore_ascii_case(status)) {
            let roles: Vec<&str> = member["roles"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
            let role = ListedRole::of(&roles);
            list.members.entry(subject).and_modify(|known| *known = role.max(*known)).or_insert(role);
        }
    }
    Ok(())
}

/// The target of `Link: <…>; rel="next"`. A header that cannot be read might hide one, so it is an error.
pub fn next_page(page: &Url, headers: &HeaderMap) -> Result<Option<Url>, ListError> {
    let unreadable = || ListError::Unusable("the address of the list's next page cannot be read");
    for value in headers.get_all(header::LINK) {
        let mut links = value.to_str().map_err(|_| unreadable())?.split('<');
        if links.next().is_some_and(|before| !before.trim().is_empty()) {
            return Err(unreadable());
        }
        for link in links {
            let (target, parameters) = link.split_once('>').ok_or_else(unreadable)?;
            let relations = parameters
                .split(';')
                .filter_map(|one| one.split_once('='))
                .filter(|(name, _)| name.trim().eq_ignore_ascii_case("rel"));
            if relations
                .flat_map(|(_, names)| names.split(['"', '\'', ' ', ',']))
                .any(|name| name.eq_ignore_ascii_case("next"))
            {
                return page.join(target.trim()).map(Some).map_err(|_| unreadable());
            }
        }
    }
    Ok(None)
}
