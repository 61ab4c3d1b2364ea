//! Unit tests of `ingest::uploads`.

mod chunk_checksum;
mod multipart;
mod part_memory;
mod receive_body;
mod tus_claim;
mod tus_concat;
mod tus_error;
mod tus_headers;
mod tus_metadata;
mod tus_sweep;
mod tus_touch;
