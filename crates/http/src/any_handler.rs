//! Registers handlers so that axum's generic code is compiled once for each type of state, and not for each handler.
//!
//! With a handler's own type, the compiler also proves many times that its future is `Send`, which is slow.

use axum::{extract::Request, handler::Handler, response::Response};
use futures_util::future::BoxFuture;

/// A handler without its type. It adds one indirect call to a request, and no allocation.
#[derive(Debug)]
pub struct AnyHandler<S>(pub fn(Request, S) -> BoxFuture<'static, Response>);

impl<S> Clone for AnyHandler<S> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<S> Copy for AnyHandler<S> {}

impl<S: 'static> Handler<(), S> for AnyHandler<S> {
    type Future = BoxFuture<'static, Response>;

    fn call(self, request: Request, state: S) -> Self::Future {
        self.0(request, state)
    }
}

/// Use this instead of `utoipa_axum::routes!`, with the same arguments.
#[macro_export]
macro_rules! routes {
    ($($($segment:ident)::+),+ $(,)?) => {
        $crate::routes!(@names [] @modules [] $($($segment)+;)+)
    };
    (@names [$($name:ident)+] @modules []) => {
        if $crate::bare_routes::are_wanted() {
            utoipa_axum::paste! { $crate::bare_routes::join(vec![$($crate::bare_routes::of::<[<__path_ $name>], _>($name)),+]) }
        } else {
            utoipa_axum::routes!($($name),+)
        }
    };
    // utoipa finds the description of the handler `name` in the type `__path_name`.
    (@names [$($done:ident)*] @modules [$($module:ident)*] $name:ident; $($rest:tt)*) => {{
        utoipa_axum::paste! { use $($module::)* [<__path_ $name>]; }
        let $name = $crate::any_handler::AnyHandler(|request, state| {
            axum::handler::Handler::call($($module::)* $name, request, state)
        });
        $crate::routes!(@names [$($done)* $name] @modules [] $($rest)*)
    }};
    (@names $done:tt @modules [$($module:ident)*] $next:ident $($rest:tt)+) => {
        $crate::routes!(@names $done @modules [$($module)* $next] $($rest)+)
    };
}
