//! The flags that choose the renditions of new videos, and their time.

use clap::{Args, ValueEnum};
use triton_api::rest::video::EncodeTime;

/// The settings of the ladder.
#[derive(Debug, Clone, Args)]
pub struct LadderArgs {
    /// The qualities of new videos: `auto` makes fewer and smaller ones for slides and screen recordings, `full` makes
    /// all for every video
    #[arg(
        long,
        global = true,
        env = "TRITON_LADDER",
        default_value = "auto",
        value_name = "auto|full",
        hide_possible_values = true
    )]
    ladder: Ladder,
    /// The time at which new videos get all their qualities. With `when-watched`, they play in one quality until people
    /// watch them, and have no preview thumbnails and no searchable slides
    #[arg(long, global = true, env = "TRITON_ENCODE", default_value = "always", value_name = "always|when-watched", value_parser = EncodeTime::parse)]
    pub(crate) encode: EncodeTime,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Ladder {
    Auto,
    Full,
}

impl LadderArgs {
    /// Returns true if every video gets the full ladder, whatever it shows.
    pub fn is_full(&self) -> bool {
        self.ladder == Ladder::Full
    }
}
