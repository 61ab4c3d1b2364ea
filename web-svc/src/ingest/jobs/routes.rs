//! Lists the jobs, and shows the timeline of a video.

use std::collections::HashMap;

use axum::extract::State;
use serde::Deserialize;
use triton_api::{
    Generation, Page, VideoId,
    rest::{
        cluster::route,
        job::Job,
        video::work_timeline::{self, WorkTimeline},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
    routes,
};
use triton_records::{JobRecord, api_view};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;

use crate::{
    ingest::Ingest,
    library::videos::{find, lifecycle},
};

pub(crate) fn routes() -> OpenApiRouter<Ingest> {
    OpenApiRouter::new().routes(routes!(jobs)).routes(routes!(show_timeline))
}

/// Entries per page.
const PAGE: u32 = 200;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct JobQuery {
    /// The `next_cursor` of the previous page. Omit it for the first page.
    cursor: Option<String>,
}

/// List the transcode jobs.
///
/// Each entry shows the job's state, attempts and worker, and what the job is waiting for.
#[utoipa::path(
    get, path = route::JOBS, tag = "cluster", operation_id = "listJobs", params(JobQuery),
    responses((status = 200, description = "A page of jobs.", body = Page<Job>))
)]
async fn jobs(State(app): State<Ingest>, Query(query): Query<JobQuery>) -> Result<Json<Page<Job>>, ApiError> {
    let rows = app.store.jobs(query.cursor.as_deref(), PAGE).await?;
    let mut siblings: HashMap<(VideoId, Generation), Vec<JobRecord>> = HashMap::new();
    let mut titles: HashMap<VideoId, String> = HashMap::new();
    for (_, job) in &rows {
        let (id, generation) = (job.value.video_id, job.value.generation);
        if let std::collections::hash_map::Entry::Vacant(entry) = siblings.entry((id, generation)) {
            let jobs = app.store.jobs_of(id, generation).await?;
            entry.insert(jobs.into_iter().map(|(_, job)| job.value).collect());
            // A newer version may have written the video. Its jobs are listed anyway.
            titles.extend(app.store.video(id).await.ok().flatten().map(|video| (id, video.value.title)));
        }
    }
    let full = rows.len() == usize::try_from(PAGE).unwrap_or(usize::MAX);
    let next_cursor = rows.last().filter(|_| full).map(|(_, job)| job.value.id());
    let items = rows.iter().filter_map(|(_, job)| {
        let job = api_view::job(&job.value, siblings.get(&(job.value.video_id, job.value.generation))?, app.now());
        Some(Job { video_title: titles.get(&job.video_id).cloned(), ..job })
    });
    Ok(Json(Page { items: items.collect(), next_cursor }))
}

/// Show why a video takes its time.
///
/// The timeline tells how long each step waited, on which machine it ran, and which attempts failed. It stays for 7 days
/// after the video is ready, and for 30 days after a failure.
#[utoipa::path(
    get, path = work_timeline::ROUTE, tag = "cluster", operation_id = "showTimeline",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The timeline.", body = WorkTimeline),
        (status = 404, description = "The video does not exist."),
    )
)]
async fn show_timeline(State(app): State<Ingest>, Path(id): Path<VideoId>) -> Result<Json<WorkTimeline>, ApiError> {
    let video = find(&app, id).await?;
    Ok(Json(lifecycle::timelines::view(&app.store, &video.value).await?))
}
