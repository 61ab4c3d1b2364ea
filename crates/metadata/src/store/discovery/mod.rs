//! The ways by which people come across videos: channels, new and much watched videos, related ones, and the sitemap.

pub(super) mod channel_queries;
pub(super) mod debut_rows;
mod like_queries;
mod related_queries;
mod report_queries;
mod site_queries;
pub(super) mod view_counts;
