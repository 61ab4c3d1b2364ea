//! The files of the web page. They belong to the binary, so that the library and the page can be built at the same time.

#[derive(rust_embed::RustEmbed)]
#[folder = "ui/dist"] // If it is missing, run `scripts/ui.sh`, or `cargo install` without `CARGO_TARGET_DIR`.
#[cfg_attr(clippy, allow_missing = true)]
pub(crate) struct EmbeddedPage;
