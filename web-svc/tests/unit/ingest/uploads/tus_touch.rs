//! Unit tests of `ingest::uploads::tus::touch`.

use std::time::Duration;

use tokio::sync::Semaphore;
use web_svc::ingest::uploads::tus::touch::repeat_during;

#[tokio::test]
async fn touch_is_repeated_until_the_work_is_done() {
    let touches = Semaphore::new(0);
    let touch = || async { touches.add_permits(1) };
    // This work ends only after three updates.
    let work = async { touches.acquire_many(3).await.is_ok() };
    assert!(repeat_during(Duration::from_millis(1), touch, work).await);
}
