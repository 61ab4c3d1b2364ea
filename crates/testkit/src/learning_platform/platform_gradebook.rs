//! The gradebook: scores from the tool, grades from teachers, and results.

use axum::{
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use jiff::Timestamp;
use serde_json::{Value, json};

use super::{
    Complaint, CourseRole, Dialect, Incoming, LearningPlatform, RESULTS_SCOPE, SCORE_SCOPE, Shared, Visit,
    platform_services::authorize, require, text,
};

const SCORE_TYPE: &str = "application/vnd.ims.lis.v1.score+json";
const RESULTS_TYPE: &str = "application/vnd.ims.lis.v2.resultcontainer+json";
const CANVAS_SUBMISSION: &str = "https://canvas.instructure.com/lti/submission";
/// Teachers can change the maximum, so results need not have that of the scores.
const POINTS_MAX: f64 = 10.0;

/// One person's grade in one column.
#[derive(Default)]
pub(super) struct Grade {
    /// The percentage that the gradebook shows.
    shown: Option<f64>,
    /// The percentage that the tool reads. In Canvas, it follows every score, also one that the gradebook ignores.
    result: Option<f64>,
    scored_at: Option<Timestamp>,
    is_overridden: bool,
    is_locked: bool,
    attempts: u32,
    attempts_max: Option<u32>,
}

impl LearningPlatform {
    /// The percentage in the gradebook for the person and the link of a visit.
    pub fn grade(&self, visit: &Visit) -> Option<f64> {
        self.with_grade(visit, |grade| grade.shown)
    }

    /// The number of submissions that Canvas has counted.
    pub fn attempts(&self, visit: &Visit) -> u32 {
        self.with_grade(visit, |grade| grade.attempts)
    }

    /// Limits the submissions in Canvas.
    pub fn limit_attempts(&self, visit: &Visit, attempts_max: u32) {
        self.with_grade(visit, |grade| grade.attempts_max = Some(attempts_max));
    }

    /// Enters a grade as the restore of a course does.
    pub fn restore_grade(&self, visit: &Visit, percent: f64) {
        self.with_grade(visit, |grade| (grade.shown, grade.result) = (Some(percent), Some(percent)));
    }

    /// Enters a teacher's own grade. Moodle keeps it, whatever scores follow.
    pub fn override_grade(&self, visit: &Visit, percent: f64) {
        self.restore_grade(visit, percent);
        self.with_grade(visit, |grade| grade.is_overridden = true);
    }

    /// Locks a grade in Moodle.
    pub fn lock_grade(&self, visit: &Visit) {
        self.with_grade(visit, |grade| grade.is_locked = true);
    }

    /// Answers the next scores with 503.
    pub fn fail_scores(&self, count: usize) {
        self.shared.books().failing_scores = count;
    }

    /// Answers all further requests for results with 500.
    pub fn fail_results(&self) {
        self.shared.books().fails_results = true;
    }

    /// Answers scores with 404 while the columns are hidden.
    pub fn hide_columns(&self, are_hidden: bool) {
        self.shared.books().hides_columns = are_hidden;
    }

    /// The accepted scores in their order.
    pub fn scores(&self) -> Vec<Value> {
        self.shared.books().scores.clone()
    }

    fn with_grade<T>(&self, visit: &Visit, look: impl FnOnce(&mut Grade) -> T) -> T {
        let key = [visit.course.clone(), visit.link_id(), visit.subject.clone()];
        look(self.shared.books().grades.entry(key).or_default())
    }
}

pub(super) fn list_results(shared: &Shared, path: &str, request: &Incoming) -> Result<Response, Complaint> {
    authorize(shared, request, RESULTS_SCOPE)?;
    require(request.header("accept") == RESULTS_TYPE, "the request accepts a result container")?;
    let query = request.query();
    require(shared.dialect == Dialect::Canvas || query["type_id"] == "1", "the line item's query is kept")?;
    if shared.books().fails_results {
        return Ok(StatusCode::INTERNAL_SERVER_ERROR.into_response());
    }
    let subject = text(&query["user_id"]);
    let percent = shared.books().grades.get(&key_of(path, subject)).and_then(|grade| grade.result);
    let result = percent.map(
        |percent| json!({"userId": subject, "resultScore": percent * POINTS_MAX / 100.0, "resultMaximum": POINTS_MAX}),
    );
    Ok(([("content-type", RESULTS_TYPE)], json!(Vec::from_iter(result)).to_string()).into_response())
}

pub(super) fn accept_score(shared: &Shared, path: &str, request: &Incoming) -> Result<Response, Complaint> {
    let dialect = shared.dialect;
    authorize(shared, request, SCORE_SCOPE)?;
    require(path.ends_with(dialect.choose("/lineitem/scores", "/scores")), "the path ends with `/scores`")?;
    require(request.uri.query() == dialect.choose(Some("type_id=1"), None), "the line item's query is kept")?;
    require(request.header("content-type") == SCORE_TYPE, "the body has the type of a score")?;
    let score: Value = serde_json::from_str(&request.body).unwrap_or_default();
    let time = check_score(&score)?;
    let key = key_of(path, text(&score["userId"]));
    let mut books = shared.books();
    if books.members.get(&key[0]).and_then(|members| members.get(&key[2])) != Some(&Some(CourseRole::Learner)) {
        let status = dialect.choose(StatusCode::BAD_REQUEST, StatusCode::UNPROCESSABLE_ENTITY);
        return Err(Complaint(status, "only learners have scores"));
    }
    if books.hides_columns {
        return Ok(StatusCode::NOT_FOUND.into_response());
    }
    if books.failing_scores > 0 {
        books.failing_scores -= 1;
        return Ok(StatusCode::SERVICE_UNAVAILABLE.into_response());
    }
    let grade = books.grades.entry(key).or_default();
    let taken = match dialect {
        Dialect::Moodle => grade.take_in_moodle(&score, time),
        Dialect::Canvas => {
            require(grade.scored_at <= Some(time), "a score is not older than the one before")?;
            grade.take_in_canvas(&score)
        }
    };
    if let Err(status) = taken {
        return Ok((status, dialect.choose("[]", "{}")).into_response());
    }
    grade.scored_at = Some(time);
    books.scores.push(score);
    Ok(dialect
        .choose(String::new(), json!({"resultUrl": format!("{}/results/1", shared.origin)}).to_string())
        .into_response())
}

impl Grade {
    fn take_in_moodle(&mut self, score: &Value, time: Timestamp) -> Result<(), StatusCode> {
        if self.scored_at.is_some_and(|before| before.as_second() >= time.as_second()) {
            return Err(StatusCode::CONFLICT);
        }
        if self.is_locked {
            return Err(StatusCode::INTERNAL_SERVER_ERROR);
        }
        if !self.is_overridden {
            self.shown = percent_of(score);
            self.result = self.shown;
        }
        Ok(())
    }

    fn take_in_canvas(&mut self, score: &Value) -> Result<(), StatusCode> {
        let submission = &score[CANVAS_SUBMISSION];
        if submission["new_submission"] != false {
            if self.attempts_max.is_some_and(|max| self.attempts >= max) {
                return Err(StatusCode::UNPROCESSABLE_ENTITY);
            }
            self.attempts += 1;
        }
        self.result = percent_of(score);
        // Canvas does not ask who gave the earlier grade.
        if submission["prioritize_non_tool_grade"] != true || self.shown.is_none() {
            self.shown = self.result;
        }
        Ok(())
    }
}

/// `path` has the form `COURSE/lineitems/ITEM/…`.
fn key_of(path: &str, subject: &str) -> [String; 3] {
    let parts: Vec<&str> = path.split('/').collect();
    [parts[0], parts[2], subject].map(str::to_owned)
}

fn percent_of(score: &Value) -> Option<f64> {
    Some(100.0 * score["scoreGiven"].as_f64()? / score["scoreMaximum"].as_f64()?)
}

/// Returns the time of a valid score.
fn check_score(score: &Value) -> Result<Timestamp, Complaint> {
    let progress = ["Initialized", "Started", "InProgress", "Submitted", "Completed"];
    require(progress.contains(&text(&score["activityProgress"])), "`activityProgress` is known")?;
    require(score["gradingProgress"] == "FullyGraded", "only a fully graded score reaches the gradebook")?;
    let points = score["scoreGiven"].as_f64().zip(score["scoreMaximum"].as_f64());
    require(
        points.is_some_and(|(given, maximum)| maximum > 0.0 && (0.0..=maximum).contains(&given)),
        "the points fit",
    )?;
    let time = text(&score["timestamp"]);
    time.parse().map_err(|_| Complaint(StatusCode::BAD_REQUEST, "`timestamp` follows ISO 8601"))
}
