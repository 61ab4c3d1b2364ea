//! The findings about a storage in S3.

use triton_api::rest::{
    cluster::BucketStatus,
    health::{
        Finding,
        Severity::{Critical, Good},
    },
};

use super::findings::finding;

pub(super) fn all(bucket: &BucketStatus) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(problem) = &bucket.problem {
        let (code, text) = if bucket.answers {
            ("s3-refuses-writes", "Nothing can be stored in S3")
        } else {
            ("s3-away", "The S3 storage does not answer")
        };
        findings.push(finding(Critical, code, text, &format!("The cause: {problem}.")));
    }
    findings
}

/// The service cannot see how many copies the S3 server keeps, so it promises nothing.
pub(super) fn all_clear() -> Finding {
    finding(Good, "in-s3", "Everything works", "The videos are in S3. That server decides how many copies they have.")
}
