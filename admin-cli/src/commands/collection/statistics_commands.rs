//! `tritonctl video statistics`, `collection statistics`, `collection attendance` and `collection progress`.

use triton_api::{
    CollectionId, VideoId,
    rest::statistics::{
        AttendancePage, AttendanceQuery, Attendee, CURVE_VIEWERS_MIN, OwnProgress, OwnShare, Period, Statistics,
    },
};

use crate::{
    connection::Session,
    failure::Failure,
    quantities::clock,
    table::{self, fields},
};

/// The number of lines for the curve. `--json` has all of its points.
const CURVE_LINES: usize = 20;
/// The length of the longest bar, in characters.
const BAR_CHARS: u64 = 30;

pub(crate) async fn of_video(session: &Session, id: VideoId) -> Result<(), Failure> {
    session.output.show(&session.client.video_statistics(id).await?, render)
}

pub(super) async fn of_collection(session: &Session, id: CollectionId) -> Result<(), Failure> {
    let statistics = session.client.collection_statistics(id).await?;
    session.output.show(&statistics, |statistics| format!("{}\n\n{}", render(statistics), videos(statistics)))
}

pub(super) async fn attendance(session: &Session, id: CollectionId, everybody: bool) -> Result<(), Failure> {
    let mut query = AttendanceQuery { cursor: None, limit: Some(100), everybody };
    let mut list = session.client.attendance(id, &query).await?;
    while let Some(cursor) = list.next_cursor.take() {
        query.cursor = Some(cursor);
        let page = session.client.attendance(id, &query).await?;
        list.items.extend(page.items);
        list.next_cursor = page.next_cursor;
    }
    if !session.client.collection(id).await?.takes_attendance {
        let hint = format!("Nothing is recorded until you run `tritonctl collection edit {id} --attendance on`.");
        session.output.note(&hint);
    }
    session.output.show(&list, |list| format!("{}\n\n{}", attendees(list), versions(list)).trim_end().to_owned())
}

pub(super) async fn progress(session: &Session, id: CollectionId) -> Result<(), Failure> {
    session.output.show(&session.client.own_progress(id).await?, |OwnProgress { completion, videos, .. }| {
        let mut rows = table::with_headings(&["ID", "~TITLE", ">WATCHED", "STATE"]);
        for OwnShare { video, watched, finished, .. } in videos {
            let state = match watched.outdated_version {
                _ if *finished => "finished",
                Some(_) => "watch again",
                None => "open",
            };
            table::add(
                &mut rows,
                [video.id.to_string(), video.title.clone(), format!("{}%", watched.percent), state.to_owned()],
            );
        }
        format!("{} of {} finished\n\n{}", completion.finished, completion.total, table::render(&rows, "No videos."))
    })
}

fn render(statistics: &Statistics) -> String {
    let totals = fields(&[("Views", statistics.views.to_string()), ("Time watched", clock(statistics.watched_ms))]);
    format!("{totals}\n\n{}\n\n{}", days(&statistics.days), curve(statistics))
}

fn days(days: &[Period]) -> String {
    let mut rows = table::with_headings(&["DATE", ">VIEWS", ">WATCHED"]);
    for Period { date, last_date, views, watched_ms } in days {
        let format = match (date.month() == last_date.month(), date == last_date) {
            (_, true) => "%F",
            (true, false) => "%Y-%m",
            (false, false) => "%Y",
        };
        table::add(&mut rows, [date.strftime(format).to_string(), views.to_string(), clock(*watched_ms)]);
    }
    table::render(&rows, "Nobody has watched yet.")
}

fn curve(Statistics { retention, chapters, .. }: &Statistics) -> String {
    let mut rows = table::with_headings(&[">TIME", ">PLAYED", "", "~CHAPTER"]);
    let plays_max = retention.iter().map(|point| point.plays).max().unwrap_or(0).max(1);
    let mut named = None;
    for point in retention.iter().step_by(retention.len().div_ceil(CURVE_LINES).max(1)) {
        let bar = "#".repeat(usize::try_from(point.plays.saturating_mul(BAR_CHARS) / plays_max).unwrap_or(0));
        let chapter = chapters.iter().rfind(|chapter| chapter.start_ms <= point.time_ms);
        let title = chapter.filter(|_| chapter != named).map(|chapter| chapter.title.clone());
        named = chapter;
        table::add(
            &mut rows,
            [clock(point.time_ms), format!("{:.0}%", point.share * 100.0), bar, title.unwrap_or_default()],
        );
    }
    table::render(&rows, &format!("The curve appears after {CURVE_VIEWERS_MIN} viewers."))
}

fn videos(statistics: &Statistics) -> String {
    let mut rows = table::with_headings(&["ID", "~TITLE", ">VIEWS", ">WATCHED"]);
    for video in &statistics.videos {
        let cells = [video.id.to_string(), video.title.clone(), video.views.to_string(), clock(video.watched_ms)];
        table::add(&mut rows, cells);
    }
    table::render(&rows, "No videos.")
}

fn attendees(list: &AttendancePage) -> String {
    let mut rows = table::with_headings(&["USER", "~NAME", ">BEGUN", ">FINISHED", "LAST DAY", "ALL FINISHED"]);
    for person in list.not_begun.iter().flatten() {
        let cells = [person.name.as_str(), person.display_name.as_str(), "0", "0", "never", ""];
        table::add(&mut rows, cells.map(str::to_owned));
    }
    for Attendee { name, display_name, last_date, finished, finished_at, videos, .. } in &list.items {
        let cells = [
            name.clone(),
            display_name.clone(),
            videos.len().to_string(),
            finished.to_string(),
            last_date.to_string(),
            finished_at.map_or_default(|time| time.strftime("%F %R UTC").to_string()),
        ];
        table::add(&mut rows, cells);
    }
    table::render(&rows, "Nobody has watched yet.")
}

/// The versions that people have watched of the videos that have had several files.
fn versions(list: &AttendancePage) -> String {
    let mut rows = table::with_headings(&["~VIDEO", ">VERSION NOW", "USER", ">VERSION WATCHED", ">COUNTS"]);
    for video in list.assigned.iter().flatten() {
        let Some(current) = video.current_version else { continue };
        for person in &list.items {
            let Some(watched) = person.videos.iter().find(|watched| watched.id == video.id) else { continue };
            let Some(version) = watched.version.or(watched.outdated_version) else { continue };
            let share = format!("{}%", watched.percent);
            table::add(
                &mut rows,
                [video.title.clone(), current.to_string(), person.name.clone(), version.to_string(), share],
            );
        }
    }
    table::render(&rows, "")
}
