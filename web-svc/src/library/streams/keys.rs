//! The keys of streams: the id in hex, followed by a secret. Some encoders accept only letters and digits.

use triton_accounts::links::new_secret;
use triton_api::{StreamId, rest::stream::StreamKey};
use triton_metadata::store::{StoreError, Stored};
use triton_records::StreamRecord;

use crate::library::{Library, access::stream_access::find_stream};

const ID_BYTES: usize = 16;

/// Finds the stream of a key. The comparison takes constant time.
pub(crate) async fn of_key(app: &Library, key: &str) -> Result<Option<Stored<StreamRecord>>, StoreError> {
    let Some(id) = id_in(key) else { return Ok(None) };
    Ok(find_stream(app, id).await?.filter(|stream| is_key_of(key, &stream.value)))
}

/// Gives a stream a new key, which ends the former one.
pub fn replace(stream: &mut StreamRecord) -> StreamKey {
    let key = format!("{}{}", hex::encode(stream.id.as_bytes()), new_secret());
    // A fast hash is enough, because nobody can guess the secret.
    stream.key_hash = blake3::hash(key.as_bytes()).to_hex().to_string();
    stream.reopen();
    StreamKey::new(key)
}

pub fn id_in(key: &str) -> Option<StreamId> {
    let mut bytes = [0; ID_BYTES];
    hex::decode_to_slice(key.get(..2 * ID_BYTES)?, &mut bytes).ok()?;
    Some(StreamId::from_bytes(bytes))
}

pub fn is_key_of(key: &str, stream: &StreamRecord) -> bool {
    blake3::Hash::from_hex(&stream.key_hash).is_ok_and(|stored| blake3::hash(key.as_bytes()) == stored)
}
