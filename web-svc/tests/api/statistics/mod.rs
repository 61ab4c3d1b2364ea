//! Statistics and attendance: from the reports of players to figures, files and backups.

mod attendance;
mod counting;
pub(crate) mod course;
mod course_with_hand_ins;
mod kept_figures;
mod live_attendance;
mod own_progress;
mod viewer_experience;
