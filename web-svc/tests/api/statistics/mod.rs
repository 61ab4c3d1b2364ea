//! Statistics and attendance: from the reports of players to figures, files and backups.

mod attendance;
mod counting;
pub(crate) mod course;
mod kept_figures;
mod own_progress;
mod viewer_experience;
