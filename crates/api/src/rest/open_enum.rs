//! Lets clients read responses with enum values that only a newer server knows.
//!
//! Such a value becomes the variant `Unknown`, but only in fields that name a function of this module in
//! `deserialize_with`. These are the fields of responses. Requests refuse unknown values, servers never send the
//! variant, and the API documents omit it.

use serde::{
    Deserialize, Deserializer,
    de::{DeserializeOwned, value},
};

use super::{
    account::{Role, Scope},
    activity::ActivityKind,
    caption::{CaptionKind, CaptionOrigin, CaptionWarningKind, CaptionWarningReason},
    cluster::NodeHealth,
    job::JobState,
    layout::NodeState,
    mail::MailState,
    rebalance::RebalancePhase,
    storage::DiskState,
    video::{VideoState, Visibility},
};

/// An enum with the variant `Unknown`.
pub(super) trait OpenEnum: DeserializeOwned {
    const UNKNOWN: Self;
}

macro_rules! open_enums {
    ($($name:ty),+ $(,)?) => {
        $(impl OpenEnum for $name {
            const UNKNOWN: Self = Self::Unknown;
        })+
    };
}

open_enums!(
    ActivityKind,
    CaptionKind,
    CaptionOrigin,
    CaptionWarningKind,
    CaptionWarningReason,
    DiskState,
    JobState,
    MailState,
    NodeHealth,
    NodeState,
    RebalancePhase,
    Role,
    Scope,
    VideoState,
    Visibility,
);

pub(super) fn one<'de, D: Deserializer<'de>, T: OpenEnum>(deserializer: D) -> Result<T, D::Error> {
    String::deserialize(deserializer).map(variant)
}

pub(super) fn optional<'de, D: Deserializer<'de>, T: OpenEnum>(deserializer: D) -> Result<Option<T>, D::Error> {
    Ok(Option::deserialize(deserializer)?.map(variant))
}

pub(super) fn list<'de, D: Deserializer<'de>, T: OpenEnum>(deserializer: D) -> Result<Vec<T>, D::Error> {
    Ok(Vec::deserialize(deserializer)?.into_iter().map(variant).collect())
}

fn variant<T: OpenEnum>(name: String) -> T {
    T::deserialize(value::StringDeserializer::<value::Error>::new(name)).unwrap_or(T::UNKNOWN)
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use crate::rest::{account::NewToken, video::VideoPatch};

    #[test]
    fn requests_refuse_unknown_values() {
        for (visibility, scope, is_valid) in
            [("public", "read", true), ("new", "new", false), ("unknown", "unknown", false)]
        {
            assert_eq!(from_value::<VideoPatch>(json!({"visibility": visibility})).is_ok(), is_valid, "{visibility}");
            assert_eq!(from_value::<NewToken>(json!({"name": "a", "scopes": [scope]})).is_ok(), is_valid, "{scope}");
        }
    }
}
