//! Automatic captions with the real engine and the model `tiny`.

mod disturbances;
mod lifecycle;
mod live_captions;
mod parakeet;
mod speaking;

use std::time::Duration;

/// Time limit for a short clip to become ready, or to be transcribed, on a busy machine.
const DEADLINE: Duration = Duration::from_secs(400);
