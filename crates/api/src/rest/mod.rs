//! The types of the REST interfaces. Servers, clients and the OpenAPI documents share them.

pub mod account;
pub mod activity;
pub mod backup;
pub mod caption;
pub mod cluster;
pub mod collection;
pub mod editing;
pub mod feature;
pub mod file_notice;
pub mod hand_in;
pub mod health;
pub mod job;
pub mod layout;
pub mod library;
mod open_enum;
pub mod people;
pub mod problem;
pub mod rebalance;
pub mod schema;
pub mod share;
pub mod site;
pub mod statistics;
pub mod storage;
pub mod transcription;
pub mod upload;
pub mod video;
pub mod viewing;
