//! The routes for backups and restores.

pub(crate) mod backup_routes;
pub(crate) mod restore_routes;
