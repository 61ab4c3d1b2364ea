//! Unit tests of `ingest::uploads::tus::error`.

use triton_media::SourceFault;
use triton_metadata::{journal::JournalError, store::StoreError};
use triton_ring::RingError;
use web_svc::ingest::uploads::{UploadError, tus::error::TusError};

#[test]
fn new_upload_survives_outages_and_concurrent_requests() {
    let key = || "v/x/0/original-000000".parse().unwrap();
    let unavailable = RingError::Unavailable { operation: "write", key: key(), detail: String::new() };
    let outage = || StoreError::Query { operation: "reading", source: sqlx::Error::PoolClosed };
    for error in [
        unavailable.into(),
        RingError::Deleted { key: key() }.into(),
        outage().into(),
        JournalError::Unavailable(outage()).into(),
        UploadError::MissingPart.into(),
        TusError::Superseded,
        TusError::Stopping,
        TusError::Busy,
    ] {
        assert!(!error.discards_new_upload(), "{error}");
    }
    for error in [
        TusError::from(SourceFault::Empty),
        RingError::Exists { key: key() }.into(),
        TusError::Checksum,
        TusError::BeyondLength { len_bytes: 1 },
    ] {
        assert!(error.discards_new_upload(), "{error}");
    }
}
