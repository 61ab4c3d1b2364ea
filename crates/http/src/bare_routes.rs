//! Builds tables of routes without their OpenAPI descriptions, which would take a large part of a service's start.

use std::cell::Cell;

use axum::routing::MethodRouter;
use utoipa::openapi::{HttpMethod, Paths, path::Operation};
use utoipa_axum::{PathItemExt as _, router::UtoipaMethodRouter};

use crate::any_handler::AnyHandler;

/// The path, the methods and the handler.
type BareRoute<S> = (String, Vec<HttpMethod>, AnyHandler<S>);

thread_local! {
    static ARE_WANTED: Cell<bool> = const { Cell::new(false) };
}

/// Calls `build`. Meanwhile, [`routes!`](crate::routes) registers only the paths, the methods and the handlers.
pub fn without_descriptions<T>(build: impl FnOnce() -> T) -> T {
    ARE_WANTED.set(true);
    let tables = build();
    ARE_WANTED.set(false);
    tables
}

#[doc(hidden)]
pub fn are_wanted() -> bool {
    ARE_WANTED.get()
}

#[doc(hidden)]
pub fn of<P: utoipa::Path, S>(handler: AnyHandler<S>) -> BareRoute<S> {
    (P::path(), P::methods(), handler)
}

#[doc(hidden)]
pub fn join<S: Clone + Send + Sync + 'static>(routes: Vec<BareRoute<S>>) -> UtoipaMethodRouter<S> {
    let (mut paths, mut router) = (Paths::new(), MethodRouter::new());
    for (path, methods, handler) in routes {
        for method in &methods {
            router = router.on(method.to_method_filter(), handler);
        }
        paths.add_path_operation(path, methods, Operation::new());
    }
    (Vec::new(), paths, router)
}
