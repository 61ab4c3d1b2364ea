//! The routes for handovers, personal data and the end of a year.

pub(crate) mod handover_routes;
pub(crate) mod personal_data_routes;
pub(crate) mod year_routes;
