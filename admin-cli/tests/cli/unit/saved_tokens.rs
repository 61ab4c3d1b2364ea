//! Unit tests of `saved_tokens`.

use std::{fs, os::unix::fs::PermissionsExt as _};

use admin_cli::saved_tokens::{Tokens, read, write};

#[test]
fn tokens_are_kept_per_server_in_a_private_file() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("tritontube/tokens.json");
    assert_eq!(read(&path).unwrap(), Tokens::new());
    let tokens = Tokens::from([("http://a".to_owned(), "tt_1".to_owned())]);
    write(&path, &tokens).unwrap();
    assert_eq!(read(&path).unwrap(), tokens);
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    fs::write(&path, "{").unwrap();
    assert!(read(&path).is_err());
}
