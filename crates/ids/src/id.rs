//! Identifiers as separate types. Each has private fields, a fallible parser and exactly one textual form.

use std::{fmt, str::FromStr};

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use jiff::Timestamp;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use thiserror::Error;
use utoipa::{
    PartialSchema, ToSchema,
    openapi::{KnownFormat, ObjectBuilder, RefOr, Schema, SchemaFormat, schema::Type},
};
use uuid::Uuid;

/// The reason why a text is not a valid id.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("`{text}` is not {expected}")]
pub struct ParseIdError {
    text: String,
    expected: &'static str,
}

impl ParseIdError {
    pub(crate) fn new(text: &str, expected: &'static str) -> Self {
        // The text is shown to people, so a long one is shortened.
        Self { text: text.chars().take(80).collect(), expected }
    }
}

/// The time for which a UUID counts as new, in seconds. It covers small differences between clocks.
const NEW_SECONDS: i64 = 10;

/// Returns true if a UUIDv7 was created a moment ago, so that its record may still be missing at other web services.
pub fn is_new(id: Uuid) -> bool {
    let created_at = id.get_timestamp().and_then(|time| i64::try_from(time.to_unix().0).ok());
    created_at.is_some_and(|at| (Timestamp::now().as_second() - at).abs() <= NEW_SECONDS)
}

/// Serializes an id as its `Display` text, and parses it with `FromStr`. The API schema is a string with a pattern.
macro_rules! textual {
    (
        $name:ident, $description:literal, $example:literal
        $(, format = $format:expr)? $(, chars_max = $chars_max:expr)? $(, pattern = $pattern:literal)? $(,)?
    ) => {
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self)
            }
        }

        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                ObjectBuilder::new()
                    .schema_type(Type::String)
                    .description(Some($description))
                    .examples([$example])
                    $(.format(Some($format)))?
                    $(.max_length(Some($chars_max)))?
                    $(.pattern(Some($pattern)))?
                    .into()
            }
        }

        impl ToSchema for $name {}
    };
}
pub(crate) use textual;

/// Defines an id that is a UUIDv7 in 22 characters of URL-safe base64.
macro_rules! base64_id {
    ($(#[$doc:meta])* $name:ident, $expected:literal, $description:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
        pub struct $name(Uuid);

        impl $name {
            /// Creates an id. Later ids compare greater.
            pub fn generate() -> Self {
                Self(Uuid::now_v7())
            }

            /// The id with these bytes.
            pub const fn from_bytes(bytes: [u8; 16]) -> Self {
                Self(Uuid::from_bytes(bytes))
            }

            /// The 16 bytes of the UUID.
            pub fn as_bytes(&self) -> &[u8; 16] {
                self.0.as_bytes()
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&URL_SAFE_NO_PAD.encode(self.0.as_bytes()))
            }
        }

        impl FromStr for $name {
            type Err = ParseIdError;

            fn from_str(text: &str) -> Result<Self, Self::Err> {
                let expected = concat!($expected, " (22 characters of A-Z, a-z, 0-9, - and _)");
                let bytes = URL_SAFE_NO_PAD.decode(text).ok().and_then(|bytes| <[u8; 16]>::try_from(bytes).ok());
                bytes.map(|bytes| Self(Uuid::from_bytes(bytes))).ok_or_else(|| ParseIdError::new(text, expected))
            }
        }

        textual!($name, $description, "AZqxJ2QkcYuS5T3mVb0aXw", pattern = "^[A-Za-z0-9_-]{21}[AQgw]$");
    };
}

base64_id!(
    /// The id of a video.
    VideoId,
    "a video id",
    "A video id: a UUIDv7 as 22 characters of URL-safe base64."
);

impl VideoId {
    /// Returns true if the id was created a moment ago. See [`is_new`].
    pub fn is_new(self) -> bool {
        is_new(self.0)
    }
}

base64_id!(
    /// The id of a collection.
    CollectionId,
    "a collection id",
    "A collection id: a UUIDv7 as 22 characters of URL-safe base64."
);

impl CollectionId {
    /// Returns true if the id was created a moment ago. See [`is_new`].
    pub fn is_new(self) -> bool {
        is_new(self.0)
    }

    /// The collection with the saved videos of a person.
    pub fn saved_by(person: UserId) -> Self {
        Self(person.0)
    }
}

base64_id!(
    /// The id of a stream. It is not the stream's key.
    StreamId,
    "a stream id",
    "A stream id: a UUIDv7 as 22 characters of URL-safe base64."
);

impl StreamId {
    /// Returns true if the id was created a moment ago. See [`is_new`].
    pub fn is_new(self) -> bool {
        is_new(self.0)
    }
}

base64_id!(
    /// The id of a person with an account.
    UserId,
    "a user id",
    "A user id: a UUIDv7 as 22 characters of URL-safe base64."
);

impl UserId {
    /// Returns true if the id was created a moment ago. See [`is_new`].
    pub fn is_new(self) -> bool {
        is_new(self.0)
    }

    /// The built-in administrator of an installation without accounts.
    pub const LOCAL: Self = Self(Uuid::nil());
}

base64_id!(
    /// The id of a share link. It is not the secret in the link's address.
    LinkId,
    "a link id",
    "The id of a share link: a UUIDv7 as 22 characters of URL-safe base64."
);

base64_id!(
    /// The id of a request for an account.
    AccountRequestId,
    "the id of a request for an account",
    "The id of a request for an account: a UUIDv7 as 22 characters of URL-safe base64."
);

base64_id!(
    /// The id of a report about a video or a comment.
    ReportId,
    "a report id",
    "The id of a report: a UUIDv7 as 22 characters of URL-safe base64."
);

base64_id!(
    /// The id of a comment.
    CommentId,
    "a comment id",
    "The id of a comment: a UUIDv7 as 22 characters of URL-safe base64."
);

base64_id!(
    /// The id of a webhook.
    WebhookId,
    "a webhook id",
    "The id of a webhook: a UUIDv7 as 22 characters of URL-safe base64."
);

base64_id!(
    /// The id of a learning platform. It follows from the platform's issuer and client id.
    PlatformId,
    "a platform id",
    "The id of a learning platform: 22 characters of URL-safe base64."
);

base64_id!(
    /// The id of an invitation.
    InvitationId,
    "an invitation id",
    "The id of an invitation: a UUIDv7 as 22 characters of URL-safe base64."
);

base64_id!(
    /// The id of an API token.
    TokenId,
    "a token id",
    "A token id: a UUIDv7 as 22 characters of URL-safe base64."
);

/// The permanent id of a storage node. It is saved in the data directory when the directory is first used.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(Uuid);

impl NodeId {
    /// Creates a random id.
    pub fn generate() -> Self {
        Self(Uuid::new_v4())
    }

    /// Creates an id with the given bits, for deterministic tests.
    pub fn from_u128(bits: u128) -> Self {
        Self(Uuid::from_u128(bits))
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.as_hyphenated().fmt(f)
    }
}

impl FromStr for NodeId {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Uuid::try_parse(text).map(Self).map_err(|_| ParseIdError::new(text, "a node id (a UUID)"))
    }
}

textual!(
    NodeId,
    "A storage node's UUID.",
    "5b7bcdcb-9f13-4a2b-9a39-0f7b9c1d2e3f",
    format = SchemaFormat::KnownFormat(KnownFormat::Uuid)
);

/// The address of a storage node: `http://host:port`, without a path or trailing slash.
#[derive(Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeUrl(String);

impl NodeUrl {
    /// The URL of `path` on this node. The path begins with a slash.
    pub fn join(&self, path: &str) -> String {
        format!("{}{path}", self.0)
    }

    /// The text, without a trailing slash.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The name or the IP address, without the port.
    pub fn host(&self) -> &str {
        let authority = self.0.trim_start_matches("http://");
        match authority.rsplit_once(':') {
            Some((host, port)) if !port.ends_with(']') => host,
            _ => authority,
        }
    }

    /// Returns true if this address works only on the node's own machine.
    pub fn is_local(&self) -> bool {
        let host = url::Url::parse(&self.0);
        host.is_ok_and(|url| match url.host() {
            Some(url::Host::Ipv4(address)) => address.is_loopback() || address.is_unspecified(),
            Some(url::Host::Ipv6(address)) => address.is_loopback() || address.is_unspecified(),
            Some(url::Host::Domain(name)) => name == "localhost",
            None => false,
        })
    }
}

impl fmt::Display for NodeUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl FromStr for NodeUrl {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let error = || ParseIdError::new(text, "the URL of a node (http://HOST:PORT)");
        let url = url::Url::parse(text).map_err(|_| error())?;
        let plain = url.path() == "/" && url.query().is_none() && url.fragment().is_none();
        let anonymous = url.username().is_empty() && url.password().is_none();
        if url.scheme() != "http" || url.host_str().is_none() || !plain || !anonymous {
            return Err(error());
        }
        Ok(Self(url.as_str().trim_end_matches('/').to_owned()))
    }
}

textual!(
    NodeUrl,
    "The address of a storage node.",
    "http://127.0.0.1:8091",
    format = SchemaFormat::Custom("uri".to_owned()),
    pattern = r"^http://([A-Za-z0-9._-]+|\[[0-9a-f:.]+\])(:[0-9]{1,5})?/?$"
);

/// Numeric identifiers that stay numbers in JSON.
macro_rules! numeric {
    ($(#[$meta:meta])* $name:ident($inner:ty)) => {
        $(#[$meta])*
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
        #[serde(transparent)]
        pub struct $name($inner);

        impl $name {
            /// Wraps the number.
            pub const fn new(value: $inner) -> Self {
                Self(value)
            }

            /// The number.
            pub const fn get(self) -> $inner {
                self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl FromStr for $name {
            type Err = ParseIdError;

            fn from_str(text: &str) -> Result<Self, Self::Err> {
                text.parse().map(Self).map_err(|_| ParseIdError::new(text, "a whole number in range"))
            }
        }
    };
}

numeric!(
    /// The version of the layout. Each committed change increases it by one.
    Epoch(u64)
);

impl Epoch {
    /// The epoch after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

numeric!(
    /// A partition of the key space, from 0 to P - 1.
    PartitionId(u16)
);

numeric!(
    /// A transcoding run of a video. Transcoding a video again creates a new generation.
    Generation(u32)
);

impl Generation {
    /// The generation after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn video_id_has_one_textual_form() {
        let id = VideoId::generate();
        let text = id.to_string();
        assert_eq!(text.len(), 22);
        assert_eq!(text.parse(), Ok(id));
        assert!(format!("{text}=").parse::<VideoId>().is_err());
        // The last character contains only two bits, so a lenient decoder would accept four texts for one id.
        assert!("AAAAAAAAAAAAAAAAAAAAAB".parse::<VideoId>().is_err());
    }

    #[test]
    fn node_url_is_an_origin() {
        assert_eq!("http://localhost:80/".parse::<NodeUrl>().unwrap().as_str(), "http://localhost");
        for bad in ["localhost:8090", "https://a", "http://a/b", "http://u:p@a", "http://a?x", "file:///etc/passwd"] {
            assert!(bad.parse::<NodeUrl>().is_err(), "{bad:?} was accepted");
        }
    }

    #[test]
    fn some_node_urls_work_only_on_one_machine() {
        let is_local = |host: &str| format!("http://{host}:8090").parse::<NodeUrl>().unwrap().is_local();
        for host in ["127.0.0.1", "0.0.0.0", "[::1]", "[::]", "localhost"] {
            assert!(is_local(host), "{host}");
        }
        assert!(!is_local("10.0.0.14") && !is_local("storage-1"));
    }
}
