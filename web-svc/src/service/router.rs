//! The routes of the REST API, the media and the web page. Start reading here.

use std::sync::Arc;

use axum::{Router, handler::Handler as _, middleware};
use triton_cluster::Cluster;
use triton_http::{
    Service, SiteGuard, bare_routes, document,
    monitoring::metrics_guard::MetricsGuard,
    server::{health_routes, layers},
};
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

use crate::{
    base::http::{admission, cross_origin, outdated_records},
    ingest::{Ingest, jobs, live, uploads},
    library::{
        Library, access::with_grants_in_paths, channels, collections, links, playback, search, site, streams,
        table_import, videos,
    },
    messages::{Messages, mail, notices, webhooks},
    operation::{Operations, closing::closed_site, experience, https::routes::HttpsSite, machines, transfer},
    teaching::{Teaching, comments, lti, moderation, people, statistics},
};

/// The service's name in metrics and logs.
const NAME: &str = "web-svc";

/// Assembles the whole service.
pub(crate) fn service(
    app: Operations,
    cluster: &Cluster,
    readiness: health_routes::Readiness,
    guard: SiteGuard,
    metrics: MetricsGuard,
    https: Option<HttpsSite>,
) -> Service {
    let player = Library::clone(&app);
    let accounts = app.accounts.clone();
    let cluster = cluster.clone();
    let tables = move || route_tables(&app, &cluster, readiness.clone());
    let gate = middleware::from_fn_with_state(player.clone(), closed_site::admit);
    let routers = bare_routes::without_descriptions(&tables).map(Router::from);
    let [open, media, admin, health] = routers.map(|router| router.route_layer(gate.clone()));
    let mut service = metrics.leaving_others_to(accounts.require_admin(health.clone())).protect(health);
    let https = https.map(Arc::new);
    if let Some(https) = &https {
        service = service.merge(https.routes(player.store.clone()));
    }
    let docs = document::docs(move || {
        let [open, others @ ..] = tables().map(OpenApiRouter::into_openapi);
        assemble(open, others)
    });
    let open = layers::compress_json(accounts.identify(open)).merge(media);
    let admin = accounts.require_admin(admin);
    let page = site::routes::page::page.layer(gate).with_state(player.clone());
    let mut router = open.merge(admin).merge(service).merge(docs).fallback_service(page);
    if !player.membership.is_alone() {
        router = router.layer(middleware::from_fn_with_state(Arc::clone(&player.journal), outdated_records::hold_back));
    }
    let router = router.layer(middleware::from_fn_with_state(player.admission.clone(), admission::media_first));
    let router = guard.protect(router.layer(middleware::from_fn(cross_origin::share_media)));
    let router = with_grants_in_paths(uploads::routes::with_method_override(layers::layers(router, NAME)));
    let waiter = player.clone();
    let service = Service::from(router).with_waits(move |uri| playback::routes::live_waits::wait_of(&waiter, uri));
    let service = service.with_fast_path(guard, NAME, move |uri, headers| {
        if player.journal.is_outdated() || !player.gate.is_known_open(&player.store) {
            return None;
        }
        playback::routes::from_memory::answer(&player, uri, headers)
    });
    match https {
        Some(https) => https.redirect_others(service, NAME),
        None => service,
    }
}

/// The routes for everybody, for players, for administrators, and those of the health.
fn route_tables(app: &Operations, cluster: &Cluster, readiness: health_routes::Readiness) -> [OpenApiRouter; 4] {
    let open = open_routes(Some(app))
        .merge(triton_accounts::routes().with_state(app.accounts.clone()))
        .merge(statistics::routes::player_routes().with_state(Teaching::clone(app)));
    let admin = jobs::routes::routes()
        .with_state(Ingest::clone(app))
        .merge(experience::routes::admin_routes().with_state(app.clone()))
        .merge(cluster.routes())
        .merge(machines::routes::routes(app.clone(), cluster.clone()))
        .merge(transfer::routes::routes(app.clone(), cluster.clone()));
    [open, media_routes(Some(app)), admin, health_routes::routes(readiness)]
}

/// The service of a worker, which only reports its health.
pub fn worker_service(readiness: health_routes::Readiness, metrics: MetricsGuard) -> Service {
    let (service, _) = health_routes::routes::<()>(readiness).split_for_parts();
    layers::layers(metrics.protect(service), "web-svc worker").into()
}

/// The OpenAPI document, without a running service.
pub fn openapi() -> OpenApi {
    let service = health_routes::routes::<()>(health_routes::Readiness::new(|| async { Ok(()) })).into_openapi();
    assemble(
        open_routes(None).into_openapi(),
        [
            triton_accounts::routes().into_openapi(),
            statistics::routes::player_routes().into_openapi(),
            media_routes(None).into_openapi(),
            jobs::routes::routes().into_openapi(),
            experience::routes::admin_routes().into_openapi(),
            triton_cluster::document(),
            machines::routes::document(),
            transfer::routes::document(),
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
fn open_routes(app: Option<&Operations>) -> OpenApiRouter {
    let base = document::base(
        "TritonTube",
        "Upload, transcode and play videos. Times use RFC 3339, sizes are bytes, and errors are RFC 9457 problems.",
        "http://127.0.0.1:8080",
        &[
            ("videos", "Upload, search, edit and delete videos."),
            ("collections", "Courses, albums and playlists, with their audience, guest links and hand-in links."),
            ("channels", "The public names under which people publish, and following them."),
            ("uploads", "Resumable uploads with the tus protocol, version 1.0.0 (https://tus.io)."),
            ("live", "Streams, their keys and guest links, and broadcasts: videos that are still being sent."),
            ("media", "Manifests, segments, images and captions for players."),
            ("accounts", "People, their sessions and API tokens."),
            ("site", "The name, the look and the front page of the site, and the audience of new uploads."),
            ("lti", "Learning platforms such as Moodle, Canvas and Open edX (LTI 1.3)."),
            ("cluster", "Storage nodes, rebalancing, jobs and metadata, for operators."),
        ],
    );
    let library = videos::routes::routes()
        .merge(playback::routes::routes())
        .merge(collections::routes::routes())
        .merge(channels::routes::routes())
        .merge(links::routes::routes())
        .merge(streams::routes::routes())
        .merge(search::routes::routes())
        .merge(table_import::routes::routes())
        .merge(site::routes::routes());
    let ingest = uploads::routes::routes().merge(live::routes::routes());
    let teaching = comments::routes::routes()
        .merge(statistics::routes::routes())
        .merge(lti::routes::routes())
        .merge(moderation::routes::routes())
        .merge(people::routes::routes());
    let messages = notices::routes::routes().merge(mail::routes::routes()).merge(webhooks::routes::routes());
    OpenApiRouter::with_openapi(base)
        .merge(bind(library, app.map(|app| Library::clone(app))))
        .merge(bind(ingest, app.map(|app| Ingest::clone(app))))
        .merge(bind(teaching, app.map(|app| Teaching::clone(app))))
        .merge(bind(messages, app.map(|app| Messages::clone(app))))
        .merge(bind(machines::routes::open_routes(), app.cloned()))
}

/// The routes for players and platforms, which ignore sessions.
fn media_routes(app: Option<&Operations>) -> OpenApiRouter {
    let library = playback::routes::media_routes()
        .merge(videos::routes::media_routes())
        .merge(site::routes::media_routes())
        .merge(channels::routes::media_routes());
    bind(library, app.map(|app| Library::clone(app)))
        .merge(bind(lti::routes::public_routes(), app.map(|app| Teaching::clone(app))))
        .merge(bind(experience::routes::media_routes(), app.cloned()))
}

/// Gives routes the state of their layer. Without a state, only their descriptions remain.
fn bind<S: Clone + Send + Sync + 'static>(routes: OpenApiRouter<S>, state: Option<S>) -> OpenApiRouter {
    match state {
        Some(state) => routes.with_state(state),
        None => OpenApiRouter::with_openapi(routes.into_openapi()),
    }
}
