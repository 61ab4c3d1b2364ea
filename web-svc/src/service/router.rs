//! The routes of the REST API, the media and the web page. Start reading here.

use std::sync::Arc;

use axum::{handler::Handler as _, middleware};
use triton_api::rest::video;
use triton_cluster::Cluster;
use triton_http::{
    Service, SiteGuard, document, routes,
    server::{health_routes, layers},
};
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

pub(crate) use crate::operation::https::routes::HttpsSite;
use crate::{
    app::App,
    base::http::cross_origin,
    ingest::{jobs::routes as job_list, live::routes as live_routes, uploads::routes as tus},
    library::{
        access::with_grants_in_paths,
        collections::routes as library,
        links::routes::share_links,
        playback::routes::{download_route, media},
        search::routes as search_routes,
        site::routes::{oembed, page, site_routes},
        streams::routes as stream_routes,
        videos::routes::{
            captions::{self, transcription_routes},
            edits, history_routes, posters, slide_routes, video_events, video_list, video_routes as videos,
        },
    },
    operation::{machines, transfer},
    teaching::{lti::routes as lti, statistics::routes as statistics},
};

/// The service's name in metrics and logs.
pub(crate) const NAME: &str = "web-svc";

/// Assembles the whole service.
pub(crate) fn service(
    app: App,
    cluster: &Cluster,
    readiness: health_routes::Readiness,
    guard: SiteGuard,
    https: Option<HttpsSite>,
) -> Service {
    let (player, accounts) = (Arc::new(app.clone()), app.accounts.clone());
    let (media, media_document) = media_routes().with_state(Arc::clone(&player)).split_for_parts();
    let account_routes = triton_accounts::routes().with_state(accounts.clone());
    let reports = statistics::player_routes().with_state(Arc::clone(&player));
    let (open, document) = open_routes().with_state(app.clone()).merge(account_routes).merge(reports).split_for_parts();
    let (admin, admin_document) = admin_routes()
        .with_state(app.clone())
        .merge(cluster.routes())
        .merge(machines::routes(app.clone(), cluster.clone()))
        .merge(transfer::routes(app, cluster.clone()))
        .split_for_parts();
    let (mut service, service_document) = health_routes::routes::<()>(readiness).split_for_parts();
    let https = https.map(Arc::new);
    if let Some(site) = &https {
        service = site.guard_metrics(service, &accounts).merge(site.routes(player.store.clone()));
    }
    let document = assemble(document, [media_document, admin_document, service_document]);
    let open = layers::compress_json(accounts.identify(open)).merge(media);
    let admin = accounts.require_admin(admin);
    let page = page::page.with_state(Arc::clone(&player));
    let router = open.merge(admin).merge(service).merge(document::docs(document)).fallback_service(page);
    let router = guard.protect(router.layer(middleware::from_fn(cross_origin::share_media)));
    let router = with_grants_in_paths(tus::with_method_override(layers::layers(router, NAME)));
    let service = Service::from(router).with_fast_path(guard, NAME, video::route::MEDIA_FILE, move |uri, headers| {
        media::file_from_memory(&player, uri, headers)
    });
    match https {
        Some(site) => site.redirect_others(service),
        None => service,
    }
}

/// The service of a worker, which only reports its health.
pub fn worker_service(readiness: health_routes::Readiness) -> Service {
    let (service, _) = health_routes::routes::<()>(readiness).split_for_parts();
    layers::layers(service, "web-svc worker").into()
}

/// The OpenAPI document, without a running service.
pub fn openapi() -> OpenApi {
    let service = health_routes::routes::<()>(health_routes::Readiness::new(|| async { Ok(()) })).into_openapi();
    assemble(
        open_routes().into_openapi(),
        [
            triton_accounts::routes().into_openapi(),
            statistics::player_routes().into_openapi(),
            media_routes().into_openapi(),
            admin_routes().into_openapi(),
            triton_cluster::document(),
            machines::document(),
            transfer::document(),
            service,
        ],
    )
}

fn assemble<const N: usize>(document: OpenApi, others: [OpenApi; N]) -> OpenApi {
    let mut document = others.into_iter().fold(document, OpenApi::merge_from);
    triton_accounts::document_security(&mut document);
    document::finish(document)
}

/// The routes for everybody. Each handler checks what its caller may do.
fn open_routes() -> OpenApiRouter<App> {
    let base = document::base(
        "TritonTube",
        "Upload, transcode and play videos. Times use RFC 3339, sizes are bytes, and errors are RFC 9457 problems.",
        "http://127.0.0.1:8080",
        &[
            ("videos", "Upload, search, edit and delete videos."),
            ("collections", "Courses, albums and playlists, with their audience, guest links and hand-in links."),
            ("uploads", "Resumable uploads with the tus protocol, version 1.0.0 (https://tus.io)."),
            ("live", "Streams, their keys and guest links, and broadcasts: videos that are still being sent."),
            ("media", "Manifests, segments, images and captions for players."),
            ("accounts", "People, their sessions and API tokens."),
            ("site", "The name and the look of the site, and the audience of new uploads."),
            ("lti", "Learning platforms such as Moodle, Canvas and Open edX (LTI 1.3)."),
            ("cluster", "Storage nodes, rebalancing, jobs and metadata, for operators."),
        ],
    );
    OpenApiRouter::with_openapi(base)
        .merge(crate::messages::notices::routes::routes())
        .routes(routes!(crate::messages::mail::routes::test))
        .routes(routes!(video_list::list))
        .routes(routes!(videos::create))
        .routes(routes!(videos::show))
        .routes(routes!(videos::edit))
        .routes(routes!(videos::delete))
        .routes(routes!(videos::retry))
        .routes(routes!(videos::restore))
        .routes(routes!(posters::put, posters::delete))
        .routes(routes!(share_links::list, share_links::create))
        .routes(routes!(share_links::delete))
        .routes(routes!(share_links::restore))
        .routes(routes!(share_links::open))
        .routes(routes!(oembed::oembed))
        .routes(routes!(search_routes::search))
        .routes(routes!(video_events::events))
        .routes(routes!(history_routes::put, history_routes::delete))
        .routes(routes!(history_routes::unfinished))
        .routes(routes!(history_routes::history))
        .routes(routes!(download_route::download))
        .routes(routes!(download_route::download_episode))
        .routes(routes!(captions::list))
        .routes(routes!(captions::put))
        .routes(routes!(captions::post))
        .routes(routes!(captions::delete))
        .routes(routes!(transcription_routes::start, transcription_routes::cancel))
        .routes(routes!(slide_routes::list, slide_routes::read))
        .routes(routes!(site_routes::show, site_routes::edit))
        .routes(routes!(site_routes::put_logo, site_routes::delete_logo))
        .merge(edits::routes())
        .merge(tus::routes())
        .merge(library::routes())
        .merge(statistics::routes())
        .merge(stream_routes::routes())
        .merge(live_routes::routes())
        .merge(lti::routes())
        .merge(crate::teaching::comments::routes::routes())
        .merge(crate::messages::webhooks::routes::routes())
}

/// The routes for players and platforms, which ignore sessions. Their state is a single pointer, because axum clones it for
/// each of a player's many small requests.
fn media_routes() -> OpenApiRouter<Arc<App>> {
    OpenApiRouter::new()
        .routes(routes!(media::dash))
        .routes(routes!(media::hls))
        .routes(routes!(media::poster))
        .routes(routes!(media::storyboard))
        .routes(routes!(media::storyboard_sprite))
        .routes(routes!(captions::file))
        .routes(routes!(slide_routes::picture))
        .routes(routes!(media::file))
        .routes(routes!(site_routes::show_logo))
        .merge(lti::public_routes())
}

fn admin_routes() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(job_list::jobs))
}
