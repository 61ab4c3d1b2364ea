//! Unit tests of `teaching::statistics::grades`.

use serde_json::json;
use triton_api::{CollectionId, PlatformId, VideoId};
use web_svc::teaching::statistics::grades::{ColumnGrade, GradeRecord};

/// A record as release 0.3.0 stores it.
fn grade(percent: u8, delivered_percent: u8) -> GradeRecord {
    let stored = json!({
        "v": 1, "platform": PlatformId::from_bytes([1; 16]), "collection": CollectionId::generate(),
        "video": VideoId::generate(), "line_item": "https://lms.example/1", "parts": (1_u64 << (percent / 2)) - 1,
        "delivered_percent": delivered_percent, "expires_at": "2030-01-01T00:00:00Z",
    });
    serde_json::from_value(stored).unwrap()
}

#[test]
fn score_is_not_repeated_into_a_column_that_cannot_be_read() {
    assert!(!grade(60, 60).raises(ColumnGrade::Unknown));
    assert!(grade(60, 60).raises(ColumnGrade::Empty));
    assert!(grade(62, 60).raises(ColumnGrade::Unknown));
}

#[test]
fn score_that_got_no_answer_is_not_taken_for_a_teachers_grade() {
    let mut grade = GradeRecord { offered_percent: 60, ..grade(80, 40) };
    grade.note(ColumnGrade::Percent(60));
    assert_eq!((grade.delivered_percent, grade.has_other_grade), (60, false));
    grade.note(ColumnGrade::Percent(55));
    assert!(grade.has_other_grade);
}
