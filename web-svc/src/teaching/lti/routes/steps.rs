//! Answers a step of a launch or a registration: with the web page for browsers, and with JSON for other programs.

use axum::response::{AppendHeaders, IntoResponse, Response};
use http::{HeaderMap, StatusCode, header};
use triton_accounts::launches::{PlatformRecord, Refusal};
use triton_api::rest::lti::LtiStep;
use triton_http::request::extract::Json;

use crate::{
    library::site::routes::page,
    teaching::{Teaching, lti::refusals},
};

/// One request, with what is known about its sender so far.
pub(super) struct Exchange<'a> {
    pub(super) app: &'a Teaching,
    pub(super) request: &'a HeaderMap,
    pub(super) platform: Option<PlatformRecord>,
    /// The sites that may frame the result of a registration, which offers nothing to click.
    pub(super) newcomers: Vec<String>,
    /// The values of `Set-Cookie` for the answer.
    pub(super) cookies: Vec<String>,
}

impl<'a> Exchange<'a> {
    pub(super) fn new(app: &'a Teaching, request: &'a HeaderMap) -> Self {
        Self { app, request, platform: None, newcomers: Vec::new(), cookies: Vec::new() }
    }

    pub(super) fn header(&self, name: &str) -> Option<&'a str> {
        self.request.get(name)?.to_str().ok()
    }

    pub(super) fn wants_page(&self) -> bool {
        self.header("accept").is_some_and(|types| types.contains("text/html"))
    }

    pub(super) async fn answer(&self, step: Result<LtiStep, Refusal>) -> Response {
        let response = match step {
            Ok(step) if self.wants_page() => self.page(&step).await,
            Ok(step) => Json(step).into_response(),
            Err(refusal) => self.refuse(refusal).await,
        };
        self.finish(response)
    }

    pub(super) fn finish(&self, response: Response) -> Response {
        let cookies = AppendHeaders(self.cookies.iter().map(|cookie| (header::SET_COOKIE, cookie.clone())));
        (cookies, [(header::CACHE_CONTROL, "no-store")], response).into_response()
    }

    pub(super) async fn note(&self, refusal: &Refusal) {
        refusals::note(self.app, self.platform.as_ref().map(|platform| platform.id), refusal).await;
    }

    async fn refuse(&self, refusal: Refusal) -> Response {
        self.note(&refusal).await;
        let reason = [("lti-refusal", refusal.reason)];
        let step = LtiStep::Refused { reason: refusal.reason.to_owned(), detail: refusal.detail().to_owned() };
        let problem = refusal.error.into_response();
        // The log gets the cause of a 500 only from a problem document.
        if !self.wants_page() || problem.status() == StatusCode::INTERNAL_SERVER_ERROR {
            return (reason, problem).into_response();
        }
        (problem.status(), reason, self.page(&step).await).into_response()
    }

    /// Every platform may show a refusal whose platform is unknown, because it offers nothing to click.
    pub(super) async fn page(&self, step: &LtiStep) -> Response {
        let mut frames: Vec<String> = match (&self.platform, step) {
            (Some(platform), _) => platform.frame_sources().collect(),
            (None, LtiStep::Refused { .. }) => {
                let all = self.app.accounts.platforms().await.unwrap_or_default();
                all.iter().flat_map(PlatformRecord::frame_sources).take(20).collect()
            }
            (None, _) => Vec::new(),
        };
        frames.extend_from_slice(&self.newcomers);
        page::with_step(self.app, step, &frames, self.request).await
    }
}
