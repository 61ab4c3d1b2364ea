//! A request body whose rest can be read after an error, so that the client receives the answer.

use std::{
    pin::Pin,
    sync::{Arc, Mutex, PoisonError},
    task::{Context, Poll},
};

use axum::{
    body::{Body, BodyDataStream},
    extract::Request,
};
use bytes::Bytes;
use futures_util::{Stream, StreamExt};
use triton_http::ClientAddress;

/// A request's body, shared between the code that parses it and the code that drains the rest.
#[derive(Debug, Clone)]
pub struct SharedBody {
    body: Arc<Mutex<BodyDataStream>>,
    client: ClientAddress,
}

impl SharedBody {
    /// The client that sends the body.
    pub fn client(&self) -> ClientAddress {
        self.client
    }
}

impl Stream for SharedBody {
    type Item = Result<Bytes, axum::Error>;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let mut body = self.body.lock().unwrap_or_else(PoisonError::into_inner);
        body.poll_next_unpin(context)
    }
}

/// Returns the same request and a second handle to its body.
pub fn share(request: Request) -> (Request, SharedBody) {
    let (parts, body) = request.into_parts();
    let client = ClientAddress::of(&parts.extensions);
    let rest = SharedBody { body: Arc::new(Mutex::new(body.into_data_stream())), client };
    (Request::from_parts(parts, Body::from_stream(rest.clone())), rest)
}
