//! This crate has no code, and no program uses it. It only turns on features of dependencies.
//!
//! Cargo compiles a dependency again, and everything above it, if a test needs one more feature of it. So `make run`
//! selects this crate, too. Optimised builds do not. `scripts/one-build.sh` fails if a feature is missing here.
