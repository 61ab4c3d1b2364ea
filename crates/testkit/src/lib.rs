//! Dev-only: runs real services as child processes on free ports. Tests can kill, suspend and restart them.
//!
//! All functions panic on errors, because a test cannot handle them in a better way.
#![expect(clippy::unwrap_used, reason = "for tests only, which fail by panicking")]

mod child_process;
pub mod clips;
mod etcd_certificates;
mod etcd_server;
mod gateway;
mod learning_platform;
mod media_cache;
mod node_group;
mod old_signature;
mod owner;
mod pausable_program;
mod port;
mod proxy;
mod record_patch;
mod running_site;
mod s3_server;
mod service_clock;
mod slide_show;
mod small_disk;
mod speech_model;
mod storage_node;
mod untested;
mod wait;
mod web_service;

pub use child_process::{Process, Program, programs_dir};
pub use etcd_certificates::EtcdCertificates;
pub use etcd_server::{Etcd, EtcdOptions};
pub use gateway::{EtcdGateway, EtcdStatus};
pub use learning_platform::{Dialect, LearningPlatform, MemberList, PendingLaunch, Visit};
pub use media_cache::MediaCache;
pub use node_group::Cluster;
pub use old_signature::sign_as_version_1;
pub use pausable_program::PausableProgram;
pub use port::{free_port, rtmp_argument};
pub use proxy::{Cut, Fault, Proxy};
pub use record_patch::patched;
pub use running_site::Site;
pub use s3_server::S3Server;
pub use service_clock::{Work, fast_forward};
pub use slide_show::SlideShow;
pub use small_disk::SmallDisk;
pub use speech_model::speech_model_dir;
pub use storage_node::{StorageNode, caller, content};
pub use untested::cannot_test;
pub use wait::eventually;
pub use web_service::WebService;
