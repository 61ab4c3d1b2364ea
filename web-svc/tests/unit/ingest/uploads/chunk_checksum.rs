//! Unit tests of `ingest::uploads::tus::chunk_checksum`.

use web_svc::ingest::uploads::tus::{chunk_checksum::Checksum, error::TusError};

#[test]
fn checksum_header_is_parsed() {
    assert!("sha1 Kq5sNclPz7QV2+lfQIuc6R7oRu0=".parse::<Checksum>().is_ok());
    for bad in
        ["", "sha1", "sha1 !", "sha1 AAAA", "md5 1B2M2Y8AsgTpgAmY7PhCfg==", "sha256 Kq5sNclPz7QV2+lfQIuc6R7oRu0="]
    {
        assert!(matches!(bad.parse::<Checksum>(), Err(TusError::Header(_))), "{bad}");
    }
}
