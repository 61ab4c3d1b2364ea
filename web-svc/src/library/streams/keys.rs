//! The keys of streams: the id in hex, followed by a secret. Some encoders accept only letters and digits.

use triton_accounts::links::new_secret;
use triton_api::{StreamId, rest::stream::StreamKey};
use triton_metadata::store::{StoreError, Stored};
use triton_records::StreamRecord;

use crate::{app::App, library::access::stream_access::find_stream};

const ID_BYTES: usize = 16;

/// Finds the stream of a key. The comparison takes constant time.
pub(crate) async fn of_key(app: &App, key: &str) -> Result<Option<Stored<StreamRecord>>, StoreError> {
    let Some(id) = id_in(key) else { return Ok(None) };
    Ok(find_stream(app, id).await?.filter(|stream| is_key_of(key, &stream.value)))
}

/// Gives a stream a new key, which ends the former one.
pub(super) fn replace(stream: &mut StreamRecord) -> StreamKey {
    let key = format!("{}{}", hex::encode(stream.id.as_bytes()), new_secret());
    // A fast hash is enough, because nobody can guess the secret.
    stream.key_hash = blake3::hash(key.as_bytes()).to_hex().to_string();
    stream.reopen();
    StreamKey::new(key)
}

fn id_in(key: &str) -> Option<StreamId> {
    let mut bytes = [0; ID_BYTES];
    hex::decode_to_slice(key.get(..2 * ID_BYTES)?, &mut bytes).ok()?;
    Some(StreamId::from_bytes(bytes))
}

fn is_key_of(key: &str, stream: &StreamRecord) -> bool {
    blake3::Hash::from_hex(&stream.key_hash).is_ok_and(|stored| blake3::hash(key.as_bytes()) == stored)
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
