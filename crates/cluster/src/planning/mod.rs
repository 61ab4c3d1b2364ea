//! Plans layouts that suit the real machines and disks, and tells what the cluster would survive.
//!
//! `observe` collects a `Situation`. All other modules are pure functions of it, so an operator's plan, an automatic one
//! and the advice of `doctor` cannot disagree. `model` runs them against simulated clusters.

pub(crate) mod disks;
#[cfg(test)]
mod model;
pub(crate) mod observe;
pub mod outlook;
pub(crate) mod planner;
pub(crate) mod situation;
pub mod survival;
mod weights;
