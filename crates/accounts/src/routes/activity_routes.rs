//! The API with which administrators find out who changed what.

use axum::extract::State;
use serde::Deserialize;
use triton_api::rest::activity::{Activity, ActivityKind, ActivityPage, ActivityQuery, SiteChange, route};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::store::StoreError;
use triton_records::RecordKey;

use crate::{
    Accounts,
    audit::{ACTIVITIES_MAX, ActivityRecord},
    identity::Admin,
};

/// Entries per page.
const PAGE: u32 = 100;

/// List who changed what.
///
/// The list shows who changed people, the audience and the owners of videos, collections and streams, who created
/// invitations, API tokens, stream keys and links, who deleted or restored videos, and who changed the settings of the site.
/// It has the changes of the last 90 days, at most 10,000.
#[utoipa::path(
    get, path = route::ACTIVITY, tag = "accounts", operation_id = "listActivity", params(ActivityQuery),
    responses(
        (status = 200, description = "A page of changes, newest first.", body = ActivityPage),
        (status = 403, description = "Only administrators can list changes."),
    )
)]
pub(super) async fn list_activity(
    State(accounts): State<Accounts>,
    _: Admin,
    Query(query): Query<ActivityQuery>,
) -> Result<Json<ActivityPage>, ApiError> {
    let ActivityQuery { cursor, person, video } = query;
    let is_listed = |ActivityRecord { activity, is_of_site, .. }: &ActivityRecord| {
        let is_of_person = person.is_none() || activity.who_id == person || activity.person_id == person;
        // A newer version has written the other kinds, and the API document of this one does not list them.
        let is_known = *is_of_site || activity.kind != ActivityKind::Unknown;
        is_known && is_of_person && (video.is_none() || activity.video_id == video)
    };
    let (first, mut listed) = (cursor.unwrap_or_default(), Vec::new());
    // The cursor is the id of the next entry. If entries are left out, all may have to be read to find it.
    for read_max in [PAGE + 1, ACTIVITIES_MAX] {
        let records = accounts.store().list_from::<ActivityRecord>("activity/", &first, read_max).await?;
        let found = records.into_iter().map(|(_, record)| record.value).filter(is_listed);
        listed = found.take(PAGE as usize + 1).collect();
        if listed.len() > PAGE as usize {
            break;
        }
    }
    let next = if listed.len() > PAGE as usize { listed.pop() } else { None };
    let next_cursor = next.map(|next| next.activity.id);
    let mut page = ActivityPage { items: Vec::new(), site_changes: Vec::new(), next_cursor };
    for ActivityRecord { mut activity, is_of_site, .. } in listed {
        add_names(&accounts, &mut activity).await?;
        if is_of_site {
            page.site_changes.push(site_change(activity));
        } else {
            page.items.push(activity);
        }
    }
    Ok(Json(page))
}

fn site_change(Activity { id, at, who, who_id, detail, .. }: Activity) -> SiteChange {
    let settings = detail.unwrap_or_default().split_whitespace().map(str::to_owned).collect();
    SiteChange { id, at, who, who_id, settings }
}

/// The name of a person, or the title of a video. Newer versions may have changed all other fields of the record.
#[derive(Deserialize)]
struct Named {
    #[serde(alias = "title")]
    display_name: String,
}

/// Adds the current names. The record only has the user name at that time.
async fn add_names(accounts: &Accounts, activity: &mut Activity) -> Result<(), StoreError> {
    if let Some(id) = activity.who_id
        && let Some(who) = accounts.store().get::<Named>(&RecordKey::user(id)).await?
    {
        activity.who = who.value.display_name;
    }
    let subject = activity
        .video_id
        .map(|id| RecordKey::video(id).into())
        .or(activity.stream_id.map(RecordKey::stream))
        .or(activity.collection_id.map(|id| RecordKey::collection(id).into()))
        .or(activity.person_id.map(RecordKey::user));
    if let Some(key) = subject {
        activity.subject = accounts.store().get::<Named>(&key).await?.map(|named| named.value.display_name);
    }
    Ok(())
}
