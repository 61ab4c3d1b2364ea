//! Lists the videos.

use axum::extract::State;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use http::{HeaderMap, header};
use triton_accounts::{Identity, finds, list_viewer};
use triton_api::{
    Language, Page, ProblemType, UserId, VideoId,
    local_time::zone_named,
    rest::{
        library::{self, FiltersQuery, VideoFilters},
        video::{RelatedQuery, Video, VideoQuery, VideoSort, Visibility, route},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::store::{ListViewer, VideoListing, VideoPosition};

use crate::{
    base::http::list_items,
    library::{
        Library,
        access::{Authorized, Watch, view},
        channels::{self, following},
        site,
    },
};

/// Entries per page if the request sets no limit.
const LIMIT_DEFAULT: u32 = 24;
/// The maximum number of entries per page.
const LIMIT_MAX: u32 = 100;

/// List or search videos.
///
/// The list contains public videos, and for people who are signed in also internal ones and those that are shared with
/// them. The same applies to the videos of such collections, unless they are unlisted. With `all=true`, it also contains the
/// unlisted and private videos that you own or edit, or everybody's if you are an administrator. Uploads in progress, and
/// videos that have failed or are withheld, are listed only for the people who manage them.
///
/// With both `mine=true` and `all=true`, administrators also get the videos from the time before accounts. Without accounts,
/// the person who has started the server always gets the private videos, too.
///
/// `sort=title` compares numbers by their value, and letters by the alphabet of the first language in `Accept-Language`.
#[utoipa::path(
    get, path = route::VIDEOS, tag = "videos", operation_id = "listVideos", params(VideoQuery),
    responses(
        (status = 200, description = "A page of videos.", body = Page<Video>),
        (status = 401, description = "Nobody is signed in, and the request has `mine=true` or `deleted=true`. Or it has `all=true`, and the installation has no administrator yet."),
        (status = 403, description = "The order is `views`, and the site does not show view counts."),
    )
)]
pub(super) async fn list(
    State(app): State<Library>,
    caller: Identity,
    Query(query): Query<VideoQuery>,
    headers: HeaderMap,
) -> Result<Json<Page<Video>>, ApiError> {
    let limit = page_limit(query.limit)?;
    let Some(mut listing) = listing_of(&app, &caller, &query).await? else {
        return Ok(Json(Page { items: Vec::new(), next_cursor: None }));
    };
    let sort = listing.sort;
    listing.language = language(&headers);
    // Ask for one more entry than needed, to find out if there is a next page.
    listing.limit = limit + 1;
    if let (None, Some(id)) = (&listing.after, query.after) {
        listing.after = position_of(&app, &listing, id).await?;
        if listing.after.is_none() {
            return Ok(Json(Page { items: Vec::new(), next_cursor: None }));
        }
    }
    let mut videos = app.store.videos(&listing).await?;
    let more = videos.len() > usize::try_from(limit).unwrap_or(usize::MAX);
    videos.truncate(usize::try_from(limit).unwrap_or(usize::MAX));
    let next_cursor = videos.last().filter(|_| more).map(|(_, position)| cursor(position, sort));
    let views = videos.iter().map(|(video, _)| Box::pin(view(&app, &caller, video)));
    let items = list_items::build(views.collect()).await?;
    Ok(Json(Page { items, next_cursor }))
}

/// Count the listed videos by year and by tag.
#[utoipa::path(
    get, path = library::route::FILTERS, tag = "videos", operation_id = "showVideoFilters", params(FiltersQuery),
    responses(
        (status = 200, description = "The years and the tags.", body = VideoFilters),
        (status = 401, description = "Nobody is signed in, and the request has `mine=true`. Or it has `all=true`, and the installation has no administrator yet."),
    )
)]
pub(super) async fn filters(
    State(app): State<Library>,
    caller: Identity,
    Query(query): Query<FiltersQuery>,
) -> Result<Json<VideoFilters>, ApiError> {
    let FiltersQuery { all, mine, tag, time_zone } = query;
    let viewer = viewer_of(&caller, &VideoQuery { all, mine, ..VideoQuery::default() })?;
    let tags = app.store.summary(&viewer).await?.tags;
    let listing = VideoListing { viewer, tag, ..VideoListing::default() };
    let years = app.store.years(&listing, &zone_named(time_zone.as_deref())).await?;
    Ok(Json(VideoFilters { years, tags }))
}

/// List the videos that resemble one.
///
/// They share its collection, its channel, tags or words of its title, and the most similar one comes first. The list has only
/// videos that you find in lists, and that play now.
#[utoipa::path(
    get, path = route::RELATED, tag = "videos", operation_id = "listRelated",
    params(("id" = VideoId, Path, description = "The id of the video."), RelatedQuery),
    responses(
        (status = 200, description = "The videos, on one page.", body = Page<Video>),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn related(
    State(app): State<Library>,
    Authorized { video, collections, caller, .. }: Authorized<Watch>,
    Query(query): Query<RelatedQuery>,
) -> Result<Json<Page<Video>>, ApiError> {
    let home = collections.home.filter(|home| finds(&caller, home, app.now())).map(|home| home.id);
    let channel = channels::of_owner(&app, video.value.channel_owner()).await?.map(|channel| channel.owner);
    let mut viewer = list_viewer(&caller, matches!(caller, Identity::Operator { .. }));
    // People get their own private videos, but administrators do not get everybody's.
    if let ListViewer::Person { own, .. } = &mut viewer {
        *own = true;
    }
    let ids = app.store.related_videos(&video.value, (home, channel), &viewer, page_limit(query.limit)?).await?;
    Ok(Json(Page { items: super::selection_routes::views(&app, &caller, ids).await?, next_cursor: None }))
}

/// The filters and the order of a request. `None` if no video can match.
async fn listing_of(app: &Library, caller: &Identity, query: &VideoQuery) -> Result<Option<VideoListing>, ApiError> {
    let sort = query.sort.unwrap_or_default();
    let hides_unlisted = is_without_accounts(caller) && !(query.all || query.mine || query.deleted);
    let mut listing = VideoListing {
        viewer: viewer_of(caller, query)?,
        search: query.q.clone(),
        sort,
        before: query.before,
        recorded_from: query.recorded_from,
        recorded_before: query.recorded_before,
        after: query.cursor.as_deref().map(|cursor| position(cursor, sort)).transpose()?,
        deleted: query.deleted,
        tag: query.tag.clone(),
        state: query.state,
        visibility: query.visibility,
        other_visibility_than: hides_unlisted.then_some(Visibility::Unlisted),
        captions: query.captions,
        ..VideoListing::default()
    };
    if sort == VideoSort::Views && !query.mine && !caller.is_admin() && !site::read(&app.store).await?.show_views {
        return Err(ApiError::new(ProblemType::Forbidden, "This site does not show view counts."));
    }
    if query.live {
        listing.among = Some(running_broadcasts(app).await?);
    }
    if query.followed {
        let followed = following::sources(app, caller).await?;
        if followed.channels.is_empty() && followed.collections.is_empty() {
            return Ok(None);
        }
        listing.followed = Some(followed);
    }
    if let Some(handle) = &query.channel {
        let Some(channel) = channels::with_handle(app, handle).await? else { return Ok(None) };
        listing.channel = Some(channel.owner);
    }
    Ok(Some(listing))
}

fn viewer_of(caller: &Identity, query: &VideoQuery) -> Result<ListViewer, ApiError> {
    // Without an administrator, `all=true` needs a signature. The refusal has a text of its own in this state.
    if query.all && matches!(caller, Identity::Anonymous { needs_setup: true, .. }) {
        return Err(caller.refusal(""));
    }
    let viewer = match list_viewer(caller, query.all || query.deleted || is_without_accounts(caller)) {
        viewer if query.mine => {
            let person = caller.owner_id().ok_or_else(|| caller.refusal("Sign in to see your own videos."))?;
            owner_viewer(person, query.all && viewer == ListViewer::Administrator, query.inherited)
        }
        ListViewer::Public if query.deleted => return Err(caller.refusal("Sign in to see deleted videos.")),
        viewer => viewer,
    };
    Ok(viewer)
}

/// Returns true for the person who has started a server without accounts. All its private videos are theirs.
fn is_without_accounts(caller: &Identity) -> bool {
    matches!(caller, Identity::Operator { is_signed: false })
}

/// The place of a video in the order of a list. The video need not pass the list's filters, because it may have changed.
async fn position_of(app: &Library, list: &VideoListing, id: VideoId) -> Result<Option<VideoPosition>, ApiError> {
    let VideoListing { sort, language, viewer, deleted, .. } = list.clone();
    let one =
        VideoListing { sort, language, viewer, deleted, among: Some(vec![id]), limit: 1, ..VideoListing::default() };
    Ok(app.store.videos(&one).await?.pop().map(|(_, position)| position))
}

async fn running_broadcasts(app: &Library) -> Result<Vec<VideoId>, ApiError> {
    let mut videos = app.store.arriving_broadcasts().await?;
    videos.retain(|video| video.arriving().is_some_and(|broadcast| !broadcast.is_over()));
    Ok(videos.iter().map(|video| video.id).collect())
}

/// The filter for a person's own videos. The videos of deleted people need a request of their own, because scripts
/// delete or publish everything in this list.
pub(super) fn owner_viewer(person: UserId, has_unowned: bool, inherited: Option<bool>) -> ListViewer {
    match (has_unowned, inherited) {
        (true, Some(true)) => ListViewer::OwnerOrHeir(person),
        (true, _) => ListViewer::OwnerOrNobody(person),
        (false, _) => ListViewer::Owner(person),
    }
}

/// The number of entries per page.
pub(crate) fn page_limit(requested: Option<u32>) -> Result<u32, ApiError> {
    let limit = requested.unwrap_or(LIMIT_DEFAULT);
    if !(1..=LIMIT_MAX).contains(&limit) {
        return Err(ApiError::bad_request(format!("The limit is {limit}, but it must be from 1 to {LIMIT_MAX}.")));
    }
    Ok(limit)
}

/// The language that the client names first.
pub fn language(headers: &HeaderMap) -> Option<Language> {
    let languages = headers.get(header::ACCEPT_LANGUAGE)?.to_str().ok()?;
    languages.split([',', ';']).next()?.trim().parse().ok()
}

pub(crate) fn cursor(position: &VideoPosition, sort: VideoSort) -> String {
    URL_SAFE_NO_PAD.encode(format!("{sort:?}\n{}\n{}", position.id, position.key))
}

pub(crate) fn position(cursor: &str, sort: VideoSort) -> Result<VideoPosition, ApiError> {
    let text = URL_SAFE_NO_PAD.decode(cursor).ok().and_then(|bytes| String::from_utf8(bytes).ok());
    let mut parts = text.as_deref().unwrap_or_default().splitn(3, '\n');
    match (parts.next(), parts.next(), parts.next()) {
        (Some(order), Some(id), Some(key)) if order == format!("{sort:?}") => {
            Ok(VideoPosition { key: key.to_owned(), id: id.to_owned() })
        }
        _ => Err(ApiError::bad_request("The cursor is invalid for this sort order. Start again without a cursor.")),
    }
}
