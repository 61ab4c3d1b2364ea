//! Unit tests of `upload::source`.

use admin_cli::upload::source::read_part;

#[test]
fn file_that_has_grown_or_shrunk_has_no_last_part() {
    let is_read = |len_bytes| read_part(&mut &b"abc"[..], &mut blake3::Hasher::new(), len_bytes).is_ok();
    assert_eq!([2, 3, 4].map(is_read), [false, true, false]);
}
