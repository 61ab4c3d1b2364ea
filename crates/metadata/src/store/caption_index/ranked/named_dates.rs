//! Finds years, months and seasons in a question, in English, German, Spanish and French.

use std::{collections::BTreeSet, ops::RangeInclusive};

use jiff::{ToSpan as _, civil::Date, tz::TimeZone};

use super::question::{QUOTES, is_in};
use crate::store::typed_letters::typed_letters;

const YEARS: RangeInclusive<i16> = 1900..=2099;
/// The names of each month, and those that are also ordinary words or names.
const MONTHS: [(&str, &str); 12] = [
    ("january januar janner enero janvier", "jan ene janv"),
    ("february februar febrero fevrier", "feb fev fevr"),
    ("marz maerz marzo", "march mars"),
    ("april abril avril", "apr abr avr"),
    ("mai mayo", "may"),
    ("june juni junio juin", "jun"),
    ("july juli juillet", "julio jul juil"),
    ("august agosto aout", "aug"),
    ("september septiembre setiembre septembre", "sep sept"),
    ("october oktober octubre octobre", "oct okt"),
    ("november noviembre novembre", "nov"),
    ("december dezember diciembre decembre", "dec dez dic"),
];
/// The same for the seasons that begin in March, June, September and December north of the equator.
const SEASONS: [(&str, &str); 4] = [
    ("fruhling fruehling fruhjahr fruehjahr primavera printemps", "spring"),
    ("summer sommer verano", "ete"),
    ("autumn herbst otono automne", "fall"),
    ("winter invierno hiver", ""),
];
/// These words add nothing to a date, as in "videos from the year 2019".
const FILLERS: &str = "video videos clip clips recorded year during aufgenommen jahr bis ano durante annee pendant";
/// Parts of the names of time zones whose summer begins in December.
const SOUTHERN_ZONES: &str = "Australia Antarctica Auckland Chatham Fiji Noumea Tahiti Argentina Buenos_Aires Cordoba \
                              Mendoza Catamarca Jujuy Santiago Punta_Arenas Montevideo Asuncion La_Paz Lima Sao_Paulo \
                              Johannesburg Windhoek Maputo Harare Gaborone Antananarivo Reunion Mauritius";

/// The dates in a question.
#[derive(Debug, Default)]
pub(super) struct NamedDates {
    /// Several years stand for all from the first to the last.
    pub(super) years: BTreeSet<i16>,
    /// The first month of each period from 1 to 12, and its number of months.
    periods: BTreeSet<(i8, i8)>,
    /// False if the words may mean something else, such as "Mars" without a year.
    pub(super) is_certain: bool,
    /// The question without them.
    pub(super) other_words: String,
}

impl NamedDates {
    /// Returns `None` if the question names no date outside of quotes.
    pub(super) fn of(question: &str, zone: &TimeZone) -> Option<Self> {
        let is_southern = zone.iana_name().is_some_and(|name| name.split('/').any(|part| is_in(SOUTHERN_ZONES, part)));
        let mut dates = Self::default();
        let pieces: Vec<String> = question
            .split(QUOTES)
            .enumerate()
            .map(|(at, piece)| if at % 2 == 1 { piece.to_owned() } else { dates.take_from(piece, is_southern) })
            .collect();
        dates.other_words = pieces.join("\"");
        dates.is_certain |= !dates.years.is_empty();
        (dates.is_certain || !dates.periods.is_empty()).then_some(dates)
    }

    /// The start and the end of each period, in milliseconds.
    pub(super) fn ranges_ms(&self, zone: &TimeZone) -> Vec<[i64; 2]> {
        let first = *self.years.first().unwrap_or(YEARS.start());
        let last = *self.years.last().unwrap_or(YEARS.end());
        let midnight = |day: Date| Some(zone.to_timestamp(day.into()).ok()?.as_millisecond());
        let whole_year = self.periods.is_empty().then_some((1, 12));
        let mut ranges = Vec::new();
        for (month, count) in self.periods.iter().copied().chain(whole_year) {
            let crosses_new_year = month + count > 13;
            // "Winter 2019" can mean two winters, but "winter 2019/20" is one.
            let years = match (crosses_new_year, first == last) {
                (true, true) => first - 1..last + 1,
                (true, false) => first..last,
                (false, _) => first..last + 1,
            };
            ranges.extend(years.filter_map(|year| {
                let start = Date::new(year, month, 1).ok()?;
                Some([midnight(start)?, midnight(start.checked_add(count.months()).ok()?)?])
            }));
        }
        ranges
    }

    /// Returns the words that remain.
    fn take_from(&mut self, text: &str, is_southern: bool) -> String {
        let words: Vec<&str> = text.split_whitespace().flat_map(|word| word.split([',', '\'', '’'])).collect();
        let plain = |word: &&str| typed_letters(word).trim_matches(|c: char| !c.is_alphanumeric()).to_owned();
        let typed: Vec<String> = words.iter().map(plain).collect();
        let names_month = typed.iter().any(|word| look_up(&MONTHS, word).is_some());
        let mut others = Vec::new();
        for (written, word) in words.into_iter().zip(&typed) {
            let is_needless = written.is_empty() || is_in(FILLERS, word) || (names_month && is_day(word));
            if !is_needless && !self.take_name(word, is_southern) && !self.take_numbers(word) {
                others.push(written);
            }
        }
        others.join(" ")
    }

    fn take_name(&mut self, word: &str, is_southern: bool) -> bool {
        let (period, is_certain) = if let Some((month, is_certain)) = look_up(&MONTHS, word) {
            ((month, 1), is_certain)
        } else if let Some((season, is_certain)) = look_up(&SEASONS, word) {
            let season = if is_southern { (season + 1) % 4 + 1 } else { season };
            ((season * 3, 3), is_certain)
        } else {
            return false;
        };
        self.periods.insert(period);
        self.is_certain |= is_certain;
        true
    }

    /// Reads `2019`, `2019-07`, `7/2019`, `2017-2019` and `2019/20`. A day stands for its month.
    fn take_numbers(&mut self, word: &str) -> bool {
        let numbers: Option<Vec<i16>> = word.split(['-', '–', '/', '.']).map(|part| part.parse().ok()).collect();
        let is_year = |number: i16| YEARS.contains(&number);
        let is_next = |year: i16, short: i16| short == (year + 1) % 100 && (short > 12 || word.contains('/'));
        let (years, months) = match *numbers.unwrap_or_default() {
            [year] if is_year(year) => (vec![year], vec![]),
            [first, last] if is_year(first) && is_year(last) => (vec![first, last], vec![]),
            [year, short] if is_year(year) && is_next(year, short) => (vec![year, year + 1], vec![]),
            [year, month @ 1..=12] | [month @ 1..=12, year] | [year, month @ 1..=12, 1..=31] if is_year(year) => {
                (vec![year], vec![month])
            }
            // Only points tell the order of day and month.
            [one @ 1..=31, two @ 1..=31, year] if is_year(year) => {
                (vec![year], if word.contains('.') { vec![two] } else { vec![one, two] })
            }
            _ => return false,
        };
        self.years.extend(years);
        self.periods.extend((1..=12_i8).filter(|month| months.contains(&i16::from(*month))).map(|month| (month, 1)));
        true
    }
}

/// The word's line in a table, from 1, and true if the word has no other meaning.
fn look_up(table: &[(&str, &str)], word: &str) -> Option<(i8, bool)> {
    let has_word =
        |(certain, doubtful): (&str, &str)| !word.is_empty() && (is_in(certain, word) || is_in(doubtful, word));
    let (number, (certain, _)) = (1..=12).zip(table).find(|(_, line)| has_word(**line))?;
    Some((number, is_in(certain, word)))
}

fn is_day(word: &str) -> bool {
    let digits = ["st", "nd", "rd", "th", "er"].iter().find_map(|ending| word.strip_suffix(ending)).unwrap_or(word);
    matches!(digits.parse::<u8>(), Ok(1..=31))
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;

    /// The first month of each period, the month after it, and the other words.
    fn read(question: &str, zone: &TimeZone) -> String {
        let Some(dates) = NamedDates::of(question, zone) else { return String::new() };
        let month = |ms| zone.to_datetime(Timestamp::from_millisecond(ms).unwrap()).strftime("%y%m").to_string();
        let ranges = dates.ranges_ms(zone).into_iter().map(|range| range.map(month).join("-"));
        ranges.chain([dates.other_words]).collect::<Vec<_>>().join(" ").trim().to_owned()
    }

    #[test]
    fn dates_are_read_in_all_usual_forms() {
        for (questions, expected) in [
            ("summer 2019|Sommer 2019|verano 2019|ÉTÉ 2019|2019, summer videos?", "1906-1909"),
            ("July 2019|12. Juli 2019|julio 2019|1er juillet 2019|2019-07|7/2019|2019-07-12|12.07.2019", "1907-1908"),
            ("plage l’été 2019", "1906-1909 plage l"),
            ("2019 \"summer party\"", "1901-2001 \"summer party\""),
            ("winter 2019", "1812-1903 1912-2003"),
            ("Winter 2019/20|hiver 2019-2020", "1912-2003"),
            ("2017-2019|2017 bis 2019", "1701-1801 1801-1901 1901-2001"),
            ("\"2019\"|IMG_2019|1080|32767/68|2019-13|video 7|? -|", ""),
        ] {
            for question in questions.split('|') {
                assert_eq!(read(question, &TimeZone::UTC), expected, "{question}");
            }
        }
    }

    #[test]
    fn seasons_follow_the_hemisphere() {
        let zone = TimeZone::get("America/Santiago").unwrap();
        assert_eq!(read("invierno 2019", &zone), "1906-1909");
        assert_eq!(read("verano 2019/20", &zone), "1912-2003");
    }
}
