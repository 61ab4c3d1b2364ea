//! Starts, stops and sets up the services as an orchestrator does.

mod graceful_stop;
mod repeated_setup;
mod slow_start;

use reqwest::Client;

use crate::SETTLE_DEADLINE;

const SECRET_VARIABLE: &str = "TRITON_CLUSTER_SECRET";
const SECRET: &str = "the secret of this cluster";

fn client() -> Client {
    Client::builder().no_proxy().timeout(SETTLE_DEADLINE).build().unwrap()
}

/// The status of the answer, or 0 if there is none.
async fn status(http: &Client, origin: &str, path: &str) -> u16 {
    http.get(format!("{origin}{path}")).send().await.map_or(0, |answer| answer.status().as_u16())
}

/// The statuses of `/livez` and `/trafficz`.
async fn probes(http: &Client, origin: &str) -> [u16; 2] {
    [status(http, origin, "/livez").await, status(http, origin, "/trafficz").await]
}
