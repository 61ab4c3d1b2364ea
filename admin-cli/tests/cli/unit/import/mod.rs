//! Unit tests of `import`.

mod code_page;
mod duration;
mod files;
mod formats;
mod plans;
mod transfer_collections;
