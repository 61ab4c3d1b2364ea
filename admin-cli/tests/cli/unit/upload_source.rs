//! Unit tests of `upload::source`.

use std::{
    fs,
    io::Read as _,
    os::unix::fs::{FileExt as _, PermissionsExt as _},
    time::SystemTime,
};

use admin_cli::upload::source::{UnchangedFile, modified, read_part};

/// Opens a file with six bytes, and reads half of them.
fn half_read() -> (tempfile::NamedTempFile, UnchangedFile) {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, "abcdef").unwrap();
    // Two writes within one tick of the kernel's clock could get the same time.
    file.as_file().set_modified(SystemTime::UNIX_EPOCH).unwrap();
    let mut reader = UnchangedFile::open(file.path(), modified(&fs::metadata(&file).unwrap())).unwrap();
    reader.read_exact(&mut [0; 3]).unwrap();
    (file, reader)
}

#[test]
fn file_that_is_overwritten_in_place_has_no_last_part() {
    let (file, mut reader) = half_read();
    file.as_file().write_all_at(b"ABCDEF", 0).unwrap();
    let error = read_part(&mut reader, &mut blake3::Hasher::new(), 3).err().unwrap();
    assert!(error.to_string().contains("has changed"), "{error}");
}

#[test]
fn new_permissions_do_not_stop_an_upload() {
    let (file, reader) = half_read();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o640)).unwrap();
    assert_eq!(std::io::read_to_string(reader).unwrap(), "def");
}

#[test]
fn file_that_has_grown_or_shrunk_has_no_last_part() {
    let is_read = |len_bytes| read_part(&mut &b"abc"[..], &mut blake3::Hasher::new(), len_bytes).is_ok();
    assert_eq!([2, 3, 4].map(is_read), [false, true, false]);
}
