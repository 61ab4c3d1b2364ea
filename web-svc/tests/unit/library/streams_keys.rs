//! Unit tests of `library::streams::keys`.

use triton_api::StreamId;
use triton_records::StreamRecord;
use web_svc::library::streams::keys::{id_in, is_key_of, replace};

#[test]
fn only_the_whole_newest_key_fits() {
    let mut stream = StreamRecord::new(StreamId::generate(), None, jiff::Timestamp::now());
    assert!(!is_key_of("", &stream));
    let (former, newest) = (replace(&mut stream), replace(&mut stream));
    let key = newest.expose();
    assert!(is_key_of(key, &stream) && id_in(key) == Some(stream.id));
    for wrong in [former.expose(), &key[..32], &key[..63], &format!("{key}0")] {
        assert!(!is_key_of(wrong, &stream));
    }
    assert!(["", "abc", &"€".repeat(20), &"z".repeat(64)].into_iter().all(|key| id_in(key).is_none()));
    assert!(!format!("{newest:?} {stream:?}").contains(&key[32..]));
}
