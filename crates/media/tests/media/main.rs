//! Tests the media pipeline with real ffmpeg and with files that the tests generate.

#![expect(clippy::unwrap_used, clippy::cast_precision_loss, reason = "tests may panic")]

mod audio_only_files;
mod av1;
mod bit_flips;
mod chunk_boundaries;
mod colours;
mod early_renditions;
mod endless_sources;
mod file_contents;
mod fixture;
mod format_changes;
mod formats;
mod frame_accuracy;
mod frame_formats;
mod frame_times;
mod interrupted_sources;
mod joined_recordings;
mod loudness;
mod manifests_play;
mod media_captions;
mod mended_sound;
mod passthrough_renditions;
mod playback_range;
mod quiet_sources;
mod range_server;
mod refused_files;
mod sandbox_escapes;
mod seeks;
mod test_bench;
mod uneven_rates;
mod unusable_ffmpeg;
mod whole_pictures;
