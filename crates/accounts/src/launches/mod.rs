//! The people and sessions of learning platforms (LTI 1.3).
//!
//! A platform signs who somebody is, and in which course. The first launch creates an account, which belongs to the platform's
//! id for the person, never to a name or an address. Each launch begins a session that reaches only its course.
//!
//! Browsers drop cookies in the platform's frame. So the page gets a token, and sends it like an API token.

mod admission;
mod enrolments;
mod message;
mod platform;
pub(crate) mod reach;
mod refusal;
mod sessions;
mod state;

pub use self::{
    enrolments::{ListedRole, MemberList},
    message::LaunchMessage,
    platform::{PlatformIdentity, PlatformRecord, frame_origin},
    refusal::{Refusal, quoted},
    sessions::{EditorRequest, Grading, Launch},
    state::{BegunLaunch, LaunchState},
};
