//! Unit tests of `import`.

mod code_page;
mod duration;
mod files;
mod formats;
mod plans;
mod settling;
mod transfer_collections;
