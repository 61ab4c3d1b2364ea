//! Unit tests of `ingest::jobs::worker`.

use triton_api::{Generation, VideoId};
use triton_records::RecordKey;
use web_svc::ingest::jobs::worker::may_make_job_due;

#[test]
fn queueing_a_video_wakes_the_worker() {
    let id = VideoId::generate();
    assert!(may_make_job_due(&RecordKey::video(id)));
    assert!(may_make_job_due(&RecordKey::job(id, Generation::new(1), "chunk-00000")));
    assert!(!may_make_job_due(&RecordKey::plan(id, Generation::new(1))));
}
