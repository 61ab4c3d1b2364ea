//! A storage node: immutable blobs on one disk, over HTTP.
//!
//! [`serve`] starts a node in this process, and the binary does little more. `store/disk/data_dir.rs` describes the
//! files on the disk. A node guarantees:
//!
//! - A write gets 201 after the blob and its name are synced. The same content again gets 200, other content 409.
//! - Every block is verified before it is sent. For a damaged copy, the reader gets 500 `corrupt` or a closed
//!   connection. After that, the blob is missing until the repair copies it again.
//! - A failing disk causes 503, never 404.
//! - A tombstone is durable before its blob is removed. Writes to a deleted key get 410.
//! - A request for another node gets 503. So does every request to a node that was away for more than six days.
//! - A write with an older `triton-epoch` than the node's gets 409 `stale-epoch`.
//! - Writes that need the space of `--reserve-bytes` get 507, while deletes still work. Parts of uploads leave another
//!   5% free, at most 50 GiB, so that accepted videos can be processed.

mod blocking;
mod http;
mod machine;
mod maintenance;
mod memory_cache;
mod node;
mod node_config;
mod replication;
mod serve;
mod store;

pub use http::openapi;
pub use machine::{parse_machine, shown_machine};
pub use node_config::{Args, Config};
pub use serve::{Running, StartError, serve};
pub use store::{OpenError, StoreError, accept_old_content, blob_file, erase};
