//! A local mirror of Hugging Face that has the model `tiny`, and fails in the ways that a test chooses.

use std::{
    io,
    sync::{Arc, Mutex},
    time::Duration,
};

use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Redirect, Response},
    routing::get,
};
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use tokio::{net::TcpListener, task::JoinHandle, time::sleep};
use triton_testkit::{WebService, speech_model_dir};

use super::service;

/// An interrupted answer ends after this many bytes. The weights have 151 MB.
pub(crate) const PART_BYTES: usize = 60_000_000;
const WEIGHTS: &str = "model.safetensors";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Behaviour {
    Works,
    Unavailable,
    /// Changes one bit of the weights.
    Corrupts,
    /// Answers with a page, as a network does that wants its users to sign in.
    ShowsPage,
    /// Breaks the connection after a part.
    Breaks,
    /// Sends a part, and then only a few bytes per second.
    Slows,
    IgnoresRanges,
    /// Redirects to this port of `localhost`.
    RedirectsTo(u16),
}

struct Shared {
    behaviour: Behaviour,
    /// The file and the first byte of each request.
    requests: Vec<(String, usize)>,
}

pub(crate) struct Mirror {
    origin: String,
    shared: Arc<Mutex<Shared>>,
    server: JoinHandle<()>,
}

impl Mirror {
    pub(crate) async fn start(behaviour: Behaviour) -> Self {
        let shared = Arc::new(Mutex::new(Shared { behaviour, requests: Vec::new() }));
        // Like the hub, it sends its clients to another address.
        let redirect = |Path(file): Path<String>| async move { Redirect::temporary(&format!("/files/{file}")) };
        let router = Router::new()
            .route("/hub/openai/whisper-tiny/resolve/169d4a4341b33bc18d8881c4b69c2e104e1cc0af/{file}", get(redirect))
            .route("/files/{file}", get(answer))
            .with_state(Arc::clone(&shared));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let origin = format!("http://{}", listener.local_addr().unwrap());
        let server = tokio::spawn(async { axum::serve(listener, router).await.unwrap() });
        Self { origin, shared, server }
    }

    /// Starts a service that gets `tiny` from this mirror.
    pub(crate) async fn service(&self) -> WebService {
        let endpoint = format!("{}/hub/", self.origin);
        service("tiny", |program| program.env("HF_ENDPOINT", endpoint).env("NO_PROXY", "127.0.0.1,localhost")).await
    }

    pub(crate) fn port(&self) -> u16 {
        self.origin.rsplit(':').next().unwrap().parse().unwrap()
    }

    /// Changes the behaviour, and forgets the requests so far.
    pub(crate) fn switch(&self, behaviour: Behaviour) {
        *self.shared.lock().unwrap() = Shared { behaviour, requests: Vec::new() };
    }

    pub(crate) fn requests(&self) -> Vec<(String, usize)> {
        self.shared.lock().unwrap().requests.clone()
    }
}

impl Drop for Mirror {
    fn drop(&mut self) {
        self.server.abort();
    }
}

async fn answer(State(shared): State<Arc<Mutex<Shared>>>, Path(file): Path<String>, headers: HeaderMap) -> Response {
    let range = headers.get(header::RANGE).map(|range| range.to_str().unwrap());
    let offset = range.map_or(0, |range| range.trim_start_matches("bytes=").trim_end_matches('-').parse().unwrap());
    let behaviour = {
        let mut shared = shared.lock().unwrap();
        shared.requests.push((file.clone(), offset));
        shared.behaviour
    };
    let mut content = tokio::fs::read(speech_model_dir().join(&file)).await.unwrap();
    match behaviour {
        Behaviour::Unavailable => return StatusCode::SERVICE_UNAVAILABLE.into_response(),
        Behaviour::RedirectsTo(port) => {
            return Redirect::temporary(&format!("http://localhost:{port}/nothing")).into_response();
        }
        Behaviour::ShowsPage => return "<h1>Please sign in</h1>".into_response(),
        Behaviour::IgnoresRanges => return content.into_response(),
        Behaviour::Corrupts if file == WEIGHTS => content[PART_BYTES] ^= 1,
        _ => {}
    }
    let status = if range.is_some() { StatusCode::PARTIAL_CONTENT } else { StatusCode::OK };
    let content = Bytes::from(content).slice(offset..);
    (status, [(header::CONTENT_LENGTH, content.len())], body(content, behaviour)).into_response()
}

fn body(mut content: Bytes, behaviour: Behaviour) -> Body {
    if content.len() <= PART_BYTES || !matches!(behaviour, Behaviour::Breaks | Behaviour::Slows) {
        return content.into();
    }
    let rest = content.split_off(PART_BYTES);
    let later = stream::iter(rest).then(move |byte| async move {
        sleep(Duration::from_millis(100)).await;
        if behaviour == Behaviour::Slows { Ok(Bytes::from(vec![byte])) } else { Err(io::Error::other("broken")) }
    });
    Body::from_stream(stream::iter([Ok(content)]).chain(later))
}
