//! Unit tests of `ingest::jobs::stills_job`.

use triton_media::{Break, PipelineError, Source, SourceFault};
use triton_records::JobRecord;
use web_svc::ingest::jobs::stills_job::should_skip;

#[test]
fn parts_that_cannot_be_made_do_not_fail_the_video() {
    let source = Source::new("http://127.0.0.1:1/x".parse().unwrap()).unwrap();
    let last = JobRecord::FAILED_ATTEMPTS_MAX - 1;
    let transient = PipelineError::Transient { operation: "o".to_owned(), detail: "d".to_owned() };
    assert!(should_skip(&SourceFault::Undecodable("x".to_owned()).into(), &source, 0));
    assert!(!should_skip(&transient, &source, 0) && should_skip(&transient, &source, last));
    assert!(!should_skip(&PipelineError::Cancelled, &source, last));
    source.set_broken(Break::Away);
    assert!(!should_skip(&transient, &source, last), "the nodes will return");
}
