//! Tells administrators if the installation is safe. `facts` collects, and `verdicts` decides.
//!
//! The page, its banner, `tritonctl doctor` and the gauges all show this one result.

mod facts;
mod failed_videos;
mod health_recorder;
mod hosts;
mod names;
pub(crate) mod next_steps;
mod queue_gauges;
pub(crate) mod routes;
pub mod verdicts;

pub(crate) use self::{health_recorder::HealthRecorder, queue_gauges::QueueGauges};
