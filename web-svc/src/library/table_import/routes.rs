//! The route for the rows of a table, and the old addresses of their videos.

use axum::{
    Extension,
    extract::{Path, State, rejection::PathRejection},
    response::{IntoResponse as _, Redirect, Response},
    routing::get,
};
use http::{HeaderMap, HeaderValue, Uri, header};
use triton_accounts::{AuditDetail, Identity, Unaudited, may_find, may_know_id};
use triton_api::{
    Page, ProblemType, VideoId,
    rest::table_import::{ImportedRow, REQUEST_ROWS_MAX, TableImport, route},
};
use triton_http::{ApiError, request::extract::Json, routes};
use triton_metadata::store::{StoreError, Stored};
use triton_records::{LinkTarget, RecordKey};
use utoipa_axum::router::OpenApiRouter;

use crate::library::{Library, site::routes::page::not_found};

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new().routes(routes!(import_rows)).route(route::OLD_ADDRESS, get(old_address))
}

/// Import rows of a table of videos.
///
/// Send a row without `video_id` first. If the result has no video, upload the file as a private video, and send the row
/// again with its id. The video then gets the owner, the audience and the collection of the row, each only once.
/// `/old/{old_id}` leads to it.
#[utoipa::path(
    post, path = route::IMPORTED_VIDEOS, tag = "videos", operation_id = "importRows", request_body = TableImport,
    responses(
        (status = 200, description = "The results, in the order of the rows.", body = Page<ImportedRow>),
        (status = 403, description = "The person may not share videos, or sends an old id and is no administrator."),
    )
)]
async fn import_rows(
    State(app): State<Library>,
    caller: Identity,
    request: Result<Json<TableImport>, ApiError>,
) -> Result<Response, ApiError> {
    caller.require_sharing()?;
    let request = request?.0;
    if request.rows.len() > REQUEST_ROWS_MAX {
        return Err(ApiError::new(
            ProblemType::Unprocessable,
            format!("Send at most {REQUEST_ROWS_MAX} rows at once."),
        ));
    }
    // Otherwise, anybody could take the old address of somebody else's video, or find an unlisted one.
    if request.rows.iter().any(|row| row.old_id.is_some()) && !caller.is_admin() {
        return Err(
            caller.refusal("Only administrators may import the column old_id. A token needs the scope `admin`.")
        );
    }
    let items = super::run(&app, &caller, &request).await?;
    let videos: Vec<String> = items.iter().filter_map(|row| Some(row.video_id?.to_string())).collect();
    let unaudited = (request.dry_run || videos.is_empty()).then_some(Extension(Unaudited));
    let detail = Extension(AuditDetail::new(&videos.join(" ")));
    Ok((unaudited, detail, Json(Page { items, next_cursor: None })).into_response())
}

/// A hidden video gets the same page as an unknown id. That page offers to sign in.
async fn old_address(
    State(app): State<Library>,
    caller: Identity,
    old_id: Result<Path<String>, PathRejection>,
    uri: Uri,
) -> Result<Response, ApiError> {
    let old_id = old_id.map_or_default(|path| path.0);
    let mut response = if let Some(id) = found_by(&app, &caller, &old_id).await? {
        let query = uri.query().map_or_default(|query| format!("?{query}"));
        Redirect::temporary(&format!("/v/{id}{query}")).into_response()
    } else {
        not_found(&app, "/old", &HeaderMap::new()).await
    };
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(response)
}

/// Old ids are easy to guess, so they lead only to videos that the caller also finds in lists.
async fn found_by(app: &Library, caller: &Identity, old_id: &str) -> Result<Option<VideoId>, StoreError> {
    let Some(target) = app.store.get::<LinkTarget>(&RecordKey::old_id(old_id)).await? else { return Ok(None) };
    let Some(Stored { value: video, .. }) = app.store.video(target.value.video_id).await? else { return Ok(None) };
    let mut collections = app.store.collections_of(&video).await?;
    collections.home.take_if(|home| !may_know_id(caller, home, app.now()));
    collections.borrowers.retain(|borrower| may_know_id(caller, borrower, app.now()));
    Ok((video.deleted_at.is_none() && may_find(caller, &video, &collections, app.now())).then_some(video.id))
}
