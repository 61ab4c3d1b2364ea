//! Tells if the API tokens of administrators have changed between two states of the metadata.

use serde::de::IgnoredAny;
use triton_api::BlobHash;
use triton_metadata::store::{PeopleSet, Store, StoreError};
use triton_records::RecordKey;

use crate::records::UserRecord;

/// A digest of the keys of the tokens of all active administrators.
pub async fn admin_tokens_digest(store: &Store) -> Result<BlobHash, StoreError> {
    let mut keys = Vec::new();
    for admin in store.people_in::<UserRecord>(PeopleSet::ActiveAdmins).await? {
        let tokens = store.list::<IgnoredAny>(&RecordKey::tokens_prefix(admin.value.id), u32::MAX).await?;
        keys.extend(tokens.iter().map(|(key, _)| key.to_string()));
    }
    keys.sort_unstable();
    Ok(BlobHash::of(keys.join(" ").as_bytes()))
}
