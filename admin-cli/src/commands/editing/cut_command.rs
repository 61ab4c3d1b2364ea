//! `tritonctl video cut`.

use clap::Args;
use triton_api::{
    VideoId,
    rest::editing::{Cuts, NewCuts, TimeRange},
};

use crate::{connection::Session, failure::Failure, quantities};

/// The end of a part that has none. It is after the end of every video.
pub const OPEN_END_MS: u64 = 1000 * 3600 * 1000;

#[derive(Debug, Args)]
pub(crate) struct CutCommand {
    /// The video
    #[arg(value_parser = quantities::id::<VideoId>)]
    id: VideoId,
    #[command(flatten)]
    choice: Choice,
    /// Return as soon as the server has accepted the cuts
    #[arg(long)]
    no_wait: bool,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct Choice {
    /// The parts that stay, in order and in the time of the original, such as 1:00-12:30 14:05.5-end. They replace all
    /// earlier cuts
    #[arg(long, value_name = "START-END", num_args = 1.., value_delimiter = ',', value_parser = part)]
    keep: Vec<TimeRange>,
    /// Undo all cuts
    #[arg(long)]
    undo: bool,
}

pub(crate) async fn run(session: &Session, CutCommand { id, choice, no_wait }: CutCommand) -> Result<(), Failure> {
    if choice.undo {
        return super::finish(session, session.client.undo_cuts(id).await?, false).await;
    }
    let video = session.client.cut(id, &NewCuts { keep: choice.keep }).await?;
    super::finish(session, video, !no_wait).await
}

/// The kept parts, written as `--keep` reads them.
pub fn describe(cuts: &Cuts) -> String {
    let parts = cuts.keep.iter().map(|part| format!("{}-{}", exact_clock(part.start_ms), exact_clock(part.end_ms)));
    parts.chain(cuts.pending.then(|| "(pending)".to_owned())).collect::<Vec<_>>().join(" ")
}

fn exact_clock(time_ms: u64) -> String {
    match time_ms % 1000 {
        _ if time_ms == OPEN_END_MS => "end".to_owned(),
        0 => quantities::clock(time_ms),
        fraction_ms => format!("{}.{fraction_ms:03}", quantities::clock(time_ms - fraction_ms)),
    }
}

/// The server checks the order and the lengths of the parts.
pub fn part(text: &str) -> Result<TimeRange, String> {
    let parse = || {
        let (start, end) = text.split_once('-')?;
        let end_ms = if end == "end" { OPEN_END_MS } else { exact_position_ms(end)? };
        Some(TimeRange { start_ms: exact_position_ms(start)?, end_ms })
    };
    parse().ok_or_else(|| format!("`{text}` is not a part such as 1:00-12:30, 0-59.96 or 1:02:03-end"))
}

fn exact_position_ms(text: &str) -> Option<u64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    if !(1..=3).contains(&fraction.len()) || !fraction.bytes().all(|digit| digit.is_ascii_digit()) {
        return None;
    }
    quantities::position_ms(whole).ok()?.checked_add(format!("{fraction:0<3}").parse().ok()?)
}
