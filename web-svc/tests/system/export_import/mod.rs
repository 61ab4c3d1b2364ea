//! Moves an installation with real processes from a laptop to storage nodes and back, and tests the errors on the way.

mod interrupted_import;
mod persistent_service;
mod refused_imports;
mod round_trip;
