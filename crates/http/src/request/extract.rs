//! Variants of axum's extractors that reject requests with a problem document.

use std::time::Duration;

use axum::{
    extract::{FromRequest, FromRequestParts, OptionalFromRequest, Request, rejection::JsonRejection},
    response::{IntoResponse, Response},
};
use http::{
    header::{CACHE_CONTROL, CONTENT_TYPE},
    request::Parts,
};
use serde::{Serialize, de::DeserializeOwned};
use tokio::time::timeout;
use triton_api::{ProblemType, json_object::JsonObject};

use crate::problem_response::{ApiError, kind_of};

/// The longest time for a JSON body to arrive. Without it, a sender that never pauses could keep a request open for
/// ever.
const JSON_TIME_MAX: Duration = Duration::from_secs(60);

/// The parameters of the path.
#[derive(Debug, Clone, Copy)]
pub struct Path<T>(pub T);

/// The parameters of the query.
#[derive(Debug, Clone, Copy)]
pub struct Query<T>(pub T);

/// The JSON body of a request or response. In a request, it must be an object.
///
/// A request body may have up to 2 MiB, axum's default, unless the route sets a `DefaultBodyLimit`.
#[derive(Debug, Clone, Copy)]
pub struct Json<T>(pub T);

impl<S, T> FromRequestParts<S> for Path<T>
where
    S: Send + Sync,
    T: DeserializeOwned + Send,
{
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        match axum::extract::Path::from_request_parts(parts, state).await {
            Ok(axum::extract::Path(value)) => Ok(Self(value)),
            Err(rejection) => Err(ApiError::new(kind_of(rejection.status()), rejection.body_text())),
        }
    }
}

impl<S, T> FromRequestParts<S> for Query<T>
where
    S: Send + Sync,
    T: DeserializeOwned,
{
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        match axum::extract::Query::from_request_parts(parts, state).await {
            Ok(axum::extract::Query(value)) => Ok(Self(value)),
            Err(rejection) => Err(ApiError::bad_request(rejection.body_text())),
        }
    }
}

impl<S, T> FromRequest<S> for Json<T>
where
    S: Send + Sync,
    T: DeserializeOwned,
{
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> Result<Self, ApiError> {
        let body = <axum::Json<JsonObject<T>> as FromRequest<S>>::from_request(request, state);
        let axum::Json(JsonObject(value)) = in_time(body).await?;
        Ok(Self(value))
    }
}

/// A missing body and `null` become `None`. A request without a content type has no body.
impl<S, T> OptionalFromRequest<S> for Json<T>
where
    S: Send + Sync,
    T: DeserializeOwned,
{
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> Result<Option<Self>, ApiError> {
        if request.headers().get(CONTENT_TYPE).is_none() {
            return Ok(None);
        }
        let body = <axum::Json<Option<JsonObject<T>>> as FromRequest<S>>::from_request(request, state);
        let axum::Json(value) = in_time(body).await?;
        Ok(value.map(|JsonObject(value)| Self(value)))
    }
}

async fn in_time<T>(body: impl Future<Output = Result<T, JsonRejection>>) -> Result<T, ApiError> {
    let late = |_| {
        let detail = format!("The request took longer than {} seconds. Send it again.", JSON_TIME_MAX.as_secs());
        ApiError::new(ProblemType::Timeout, detail)
    };
    timeout(JSON_TIME_MAX, body).await.map_err(late)?.map_err(|rejection| rejected(&rejection))
}

fn rejected(rejection: &JsonRejection) -> ApiError {
    let kind = match rejection {
        JsonRejection::JsonDataError(_) => ProblemType::Unprocessable,
        other => kind_of(other.status()),
    };
    if kind == ProblemType::TooLarge {
        let detail =
            "The JSON of this request is too large. Send less at once. docs/reference/limits.md lists the limits.";
        return ApiError::new(kind, detail);
    }
    ApiError::new(kind, rejection.body_text())
}

impl<T: Serialize> IntoResponse for Json<T> {
    fn into_response(self) -> Response {
        // Answers can contain addresses that play a private video. Handlers may add another `Cache-Control`.
        ([(CACHE_CONTROL, "no-store")], axum::Json(self.0)).into_response()
    }
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use futures_util::{StreamExt as _, stream};
    use tokio::time::sleep;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn endless_json_is_refused() {
        let spaces = stream::repeat(" ").then(|space| async move {
            sleep(Duration::from_secs(20)).await;
            Ok::<_, std::io::Error>(space)
        });
        let request = Request::post("/").header(CONTENT_TYPE, "application/json");
        let request = request.body(Body::from_stream(spaces)).unwrap();
        let refusal = <Json<serde_json::Value> as FromRequest<()>>::from_request(request, &()).await.unwrap_err();
        assert_eq!(refusal.kind(), ProblemType::Timeout);
    }
}
