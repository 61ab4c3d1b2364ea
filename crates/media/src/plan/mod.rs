//! Looks at a source to make its plan. `triton-media-plan` has the rules that need no look.

pub(crate) mod audio_only;
mod frame_times;
mod make_plan;
pub(crate) mod mp4_index;
pub(crate) mod passthrough;
