//! Unit tests of `backup::destination`.

use admin_cli::backup::destination::{seal, unseal};
use serde_json::{Value, json};

#[test]
fn every_flipped_bit_and_every_cut_of_a_json_file_is_found() {
    let content = json!({"title": "Übung", "blobs": [1, 20]});
    let file = seal(&content).unwrap();
    assert_eq!(unseal::<Value>(&file), Some(content));
    for bit in 0..8 * file.len() {
        let mut flipped = file.clone();
        flipped[bit / 8] ^= 1 << (bit % 8);
        assert_eq!(unseal::<Value>(&flipped), None, "bit {bit}");
        assert_eq!(unseal::<Value>(&file[..bit / 8]), None);
    }
}
