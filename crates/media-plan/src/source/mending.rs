//! The changes to an audio track that people could hardly hear otherwise. Pure.

use serde::{Deserialize, Serialize};

/// Loud parts that the listening has missed stay bearable after the gain.
const COMPRESSOR: &str = "acompressor=threshold=0.25:ratio=20:attack=20:release=200";
const LIMITER: &str = "alimiter=limit=0.79:level=0:latency=1";

/// The changes to one track. They hold for all of it, so that early pieces and cuts sound the same.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mending {
    pub gain_db: u8,
    pub sides: Option<Sides>,
}

/// The sound that both speakers get. Neither choice loses a part of the recording that has ordinary sound.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Sides {
    /// For a recording with an unused side.
    Sum,
    /// For sides in opposite phase.
    Left,
}

/// The way in which a track whose channels have no reliable names becomes stereo.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Downmix {
    /// The supposed bass channel is kept, without its bass. So a voice in it plays, and a real one stays silent.
    WithBassChannel,
    /// For a track with many channels, of which the first two are unused.
    AllChannels,
}

impl Mending {
    /// The filters for stereo, each after a comma.
    pub fn filters(self) -> String {
        let sides = match self.sides {
            Some(Sides::Sum) => ",pan=stereo|c0=c0+c1|c1=c0+c1",
            Some(Sides::Left) => ",pan=stereo|c0=c0|c1=c0",
            None => "",
        };
        match self.gain_db {
            0 => format!("{sides},{LIMITER}"),
            gain_db => format!("{sides},volume={gain_db}dB,{COMPRESSOR},{LIMITER}"),
        }
    }
}
