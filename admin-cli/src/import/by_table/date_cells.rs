//! Reads dates in the forms into which spreadsheets change them.

use jiff::civil::{Date, Time};

use crate::import::{
    formats::dates,
    plan::{PlannedVideo, Remarks},
};

const CERTAIN_FORMS: [&str; 8] =
    ["%Y-%m-%d", "%Y/%m/%d", "%d.%m.%Y", "%d-%b-%Y", "%d %b %Y", "%d %B %Y", "%b %d, %Y", "%B %d, %Y"];
const DAY_FIRST: [&str; 2] = ["%d/%m/%Y", "%d-%m-%Y"];
const MONTH_FIRST: [&str; 2] = ["%m/%d/%Y", "%m-%d-%Y"];
const TIME_FORMS: [&str; 4] = ["%H:%M:%S", "%H:%M", "%I:%M:%S %p", "%I:%M %p"];

/// The order that a column has in dates such as `03/01/2024`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DayOrder {
    DayFirst,
    MonthFirst,
    Unknown,
}

impl DayOrder {
    /// A day after the twelfth shows the order, unless another cell contradicts it.
    pub(super) fn of<'a>(cells: impl Iterator<Item = &'a str>) -> Self {
        let mut signs = cells.filter_map(|cell| {
            let day = split_time(cell).0;
            match (date_in(&DAY_FIRST, day), date_in(&MONTH_FIRST, day)) {
                (Some(_), None) => Some(Self::DayFirst),
                (None, Some(_)) => Some(Self::MonthFirst),
                _ => None,
            }
        });
        let first = signs.next().unwrap_or(Self::Unknown);
        if signs.all(|sign| sign == first) { first } else { Self::Unknown }
    }
}

pub(super) fn apply(
    cell: &str,
    order: DayOrder,
    video: &mut PlannedVideo,
    remarks: &mut Remarks,
) -> Result<(), String> {
    let refusal = |cause| format!("Its recorded_at {cause}. Give the column the format YYYY-MM-DD, as in 2024-03-01.");
    let (day, time) = split_time(cell);
    let date = match (date_in(&DAY_FIRST, day), date_in(&MONTH_FIRST, day), order) {
        (Some(one), Some(other), DayOrder::Unknown) if one != other => {
            return Err(refusal("can begin with the day or with the month"));
        }
        (_, Some(date), DayOrder::MonthFirst) => Some(date),
        (day_first, month_first, _) => day_first.or(month_first).or_else(|| date_in(&CERTAIN_FORMS, day)),
    };
    let iso = match (date, time) {
        (Some(date), Some(time)) => date.to_datetime(time).to_string(),
        (Some(date), None) => date.to_string(),
        (None, _) => cell.to_owned(),
    };
    let mut notes = Remarks::default();
    dates::apply([iso], video, &mut notes);
    video.recorded_at.ok_or_else(|| refusal("is a placeholder, or no date with a year of four digits"))?;
    remarks.0.extend(notes.0);
    Ok(())
}

fn date_in(forms: &[&str], text: &str) -> Option<Date> {
    forms.iter().filter_map(|form| Date::strptime(form, text).ok()).find(|date| date.year() >= 1000)
}

/// A spreadsheet can add midnight to a day, so that counts as no time.
fn split_time(cell: &str) -> (&str, Option<Time>) {
    let split = cell.match_indices(' ').find_map(|(at, _)| {
        let time = TIME_FORMS.iter().find_map(|form| Time::strptime(form, cell[at..].trim()).ok())?;
        Some((cell[..at].trim_end_matches(','), (time != Time::midnight()).then_some(time)))
    });
    split.unwrap_or((cell, None))
}
