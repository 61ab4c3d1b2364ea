//! Unit tests of `backup::encryption::age_stream`.
#![expect(deprecated, reason = "the `age` program of Debian 12 knows only X25519 keys")]

use std::ops::Range;

use admin_cli::backup::encryption::{
    age_stream::{Decryption, Encryption, encrypted_bytes_min},
    key_file::Key,
};
use age::{secrecy::ExposeSecret as _, x25519::Identity};
use bytes::Bytes;

const CHUNK: usize = 64 * 1024;

fn random_key() -> Key {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, Identity::generate().to_string().expose_secret()).unwrap();
    Key::read(file.path()).unwrap()
}

async fn encrypt(key: &Key, content: &[u8], piece_bytes: usize) -> Vec<u8> {
    let (mut encryption, mut file) = (Encryption::new(key).unwrap(), Vec::new());
    for piece in content.chunks(piece_bytes) {
        file.extend(encryption.push(vec![Bytes::copy_from_slice(piece)]).await.unwrap());
    }
    file.extend(encryption.finish().await.unwrap());
    file.concat()
}

async fn decrypt(key: &Key, file: &[u8], piece_bytes: usize) -> Option<Vec<u8>> {
    let (mut decryption, mut content) = (Decryption::new(key), Vec::new());
    loop {
        let Range { start, end } = decryption.wanted(piece_bytes as u64, file.len() as u64);
        decryption.feed(Bytes::copy_from_slice(&file[start.try_into().unwrap()..end.try_into().unwrap()]));
        let piece = decryption.read(piece_bytes as u64).await?;
        if piece.is_empty() {
            return Some(content);
        }
        content.extend(piece);
    }
}

#[tokio::test]
async fn encrypted_content_returns_however_pieces_and_chunks_meet() {
    let key = random_key();
    for (len_bytes, piece_bytes) in [(0, 1), (3, 1), (CHUNK, CHUNK), (CHUNK + 1, CHUNK), (5 * CHUNK, 40_001)] {
        let content: Vec<u8> = (0..251).cycle().take(len_bytes).collect();
        let file = encrypt(&key, &content, piece_bytes).await;
        assert!(file.len() as u64 >= encrypted_bytes_min(len_bytes as u64));
        assert!(decrypt(&key, &file, piece_bytes).await == Some(content), "{len_bytes} bytes");
    }
}

#[tokio::test]
async fn encrypted_file_that_is_cut_extended_or_altered_is_damaged() {
    let key = random_key();
    let file = encrypt(&key, &vec![7; 2 * CHUNK], CHUNK).await;
    for len_bytes in [0, 100, file.len() - CHUNK - 16, file.len() - 1] {
        assert!(decrypt(&key, &file[..len_bytes], CHUNK).await.is_none(), "{len_bytes} bytes");
    }
    assert!(decrypt(&key, &[&file[..], b"\n"].concat(), CHUNK).await.is_none());
    for place in [0, 50, 1000] {
        let mut altered = file.clone();
        altered[place] ^= 1;
        assert!(decrypt(&key, &altered, CHUNK).await.is_none(), "byte {place}");
    }
    assert!(decrypt(&random_key(), &file, CHUNK).await.is_none());
}
