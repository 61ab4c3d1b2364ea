//! `tritonctl playback`.

use triton_api::rest::experience::ExperienceHistory;

use crate::{connection::Session, failure::Failure, quantities::utc, table};

pub(crate) async fn run(session: &Session) -> Result<(), Failure> {
    session.output.show(&session.client.experience().await?, render)
}

fn render(history: &ExperienceHistory) -> String {
    let mut rows = table::with_headings(&["FROM", ">WAITING", ">SLOW STARTS", ">IN HD", ">ERRORS"]);
    for period in &history.periods {
        let watched_ms = period.played_ms + period.waited_ms;
        if watched_ms + period.starts + period.errors > 0 {
            let waiting = share(period.waited_ms, watched_ms);
            let slow_starts = share(period.slow_starts, period.starts);
            let in_hd = share(period.hd_ms, period.played_ms);
            table::add(&mut rows, [utc(period.at), waiting, slow_starts, in_hd, period.errors.to_string()]);
        }
    }
    table::render(&rows, "No player has reported in the last 24 hours.")
}

fn share(part: u64, whole: u64) -> String {
    let per_mille = (part * 1000 + whole / 2).checked_div(whole);
    per_mille.map_or_else(|| "-".to_owned(), |per_mille| format!("{}.{}%", per_mille / 10, per_mille % 10))
}
