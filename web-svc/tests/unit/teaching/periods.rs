//! Unit tests of `teaching::statistics::periods`.

use jiff::{ToSpan as _, civil::date};
use web_svc::teaching::statistics::periods::Periods;

#[test]
fn ten_years_of_daily_views_keep_their_sums_in_few_periods() {
    let (mut periods, first) = (Periods::default(), date(2020, 1, 1));
    for (days, today) in (1..=3653).zip(first.series(1.day())) {
        periods.add(&Periods::of_day(today, 1, 1000));
        periods.merge_old(today);
        assert_eq!(periods.sums(), (days, days * 1000));
        assert!(periods.count() <= 165, "{} periods on {today}", periods.count());
    }
    let view = periods.view();
    assert!(view.windows(2).all(|pair| pair[0].last_date.tomorrow().unwrap() == pair[1].date), "{view:?}");
    let span_of = |day| view.iter().find(|period| period.last_date >= day).map(|one| (one.date, one.views));
    assert_eq!(span_of(date(2026, 6, 6)), Some((date(2026, 1, 1), 365)));
    assert_eq!(span_of(date(2027, 1, 6)), Some((date(2027, 1, 1), 31)));
    assert_eq!(span_of(date(2029, 9, 30)), Some((date(2029, 9, 1), 30)));
    assert_eq!(span_of(date(2029, 10, 2)), Some((date(2029, 10, 2), 1)));
}
