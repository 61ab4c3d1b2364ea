//! The metadata of an installation as a file of JSON lines. It is exported from one installation and imported into
//! another.
//!
//! ```text
//! {"format":"tritontube-metadata","v":1,"revision":…,"exported_at":"…","layout":{…}}
//! {"key":"plan/…","value":{…}}
//! {"key":"video/…","value":{…}}
//! {"records":2,"blake3":"…"}
//! ```
//!
//! The first line identifies the file and its origin. The last line has the number of records and the BLAKE3 hash of
//! all bytes before it, so that a cut or altered file is detected. Only [`Writer`] and the `MetadataReader` of
//! `triton-client` know the format.

mod error;
mod metadata_line;
mod metadata_writer;

pub use error::MetadataFileError;
pub use metadata_line::{MetadataHeader, MetadataRecord, MetadataTrailer, Order, is_key};
pub use metadata_writer::Writer;

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::NodeUrl;

/// Paths of the metadata API.
pub mod route {
    /// Export or import metadata.
    pub const METADATA: &str = "/api/v1/admin/metadata";
}

/// The media type of the file, which has one JSON document per line.
pub const MEDIA_TYPE: &str = "application/x-ndjson";
/// The value of `format` in the first line.
pub const FORMAT: &str = "tritontube-metadata";
/// The value of `format` in the records of a backup. They have other kinds than an export.
pub const BACKUP_FORMAT: &str = "tritontube-backup";
/// The format version that this program writes, and the newest one that it reads.
pub const VERSION: u32 = 1;
/// Maximum length of a line in bytes, including its end. It fits the largest record of the journal and a layout with a
/// thousand nodes.
pub const LINE_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Maximum length of a record's key in bytes.
pub const KEY_BYTES_MAX: usize = 512;

/// Options for an export.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ExportQuery {
    /// Also export people, with the hashes of their passwords. Sessions and API tokens are never exported.
    #[serde(default)]
    pub people: bool,
    /// Also export the positions at which people stopped watching, and the attendance of collections. Versions before
    /// 0.2.0 cannot read such a file.
    #[serde(default)]
    pub positions: bool,
}

/// Options for an import.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ImportQuery {
    /// Current addresses of the exporting installation's storage nodes, separated by commas. Each node reports its own
    /// id. Nodes that are not in this list are expected at the addresses in the file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(example = "http://10.0.0.10:8090")]
    pub nodes: Option<String>,
    /// Import only the records, without the storage nodes. Use this if the content already exists here or is copied in
    /// another way.
    #[serde(default)]
    pub without_nodes: bool,
}

impl ImportQuery {
    /// Creates a query with the given node addresses.
    pub fn new(nodes: &[NodeUrl], without_nodes: bool) -> Self {
        let list: Vec<&str> = nodes.iter().map(NodeUrl::as_str).collect();
        Self { nodes: Some(list.join(",")).filter(|list| !list.is_empty()), without_nodes }
    }

    /// The addresses.
    ///
    /// # Errors
    /// Returns the first invalid address.
    pub fn node_urls(&self) -> Result<Vec<NodeUrl>, crate::id::ParseIdError> {
        let list = self.nodes.as_deref().unwrap_or_default();
        list.split(',').filter(|url| !url.is_empty()).map(str::parse).collect()
    }
}

/// The result of an import.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MetadataImport {
    /// Number of imported records.
    pub imported: u64,
    /// Number of records that already existed.
    pub skipped: u64,
    /// Storage nodes of the exporting installation that joined this one. They store no partitions. Their content is
    /// moved to other nodes, and can be read from them until then.
    pub nodes_added: u64,
}
