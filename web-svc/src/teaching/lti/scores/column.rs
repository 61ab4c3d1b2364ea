//! Reads and writes one person's grade in a column of a platform's gradebook.

use http::{Method, StatusCode, header};
use jiff::Timestamp;
use serde_json::{Value, json};
use triton_accounts::launches::PlatformRecord;
use url::Url;

use super::{RESULTS_SCOPE, SCOPE};
use crate::teaching::{
    Teaching,
    lti::requests::{RequestError, SHORT_ANSWER_BYTES_MAX, request, send_with_token},
    statistics::{
        grades::{ColumnGrade, GradeRecord},
        watched,
    },
};

const CANVAS_SUBMISSION: &str = "https://canvas.instructure.com/lti/submission";

pub(super) struct Column<'a> {
    pub(super) app: &'a Teaching,
    pub(super) platform: &'a PlatformRecord,
    /// The platform's id for the person.
    pub(super) subject: &'a str,
    pub(super) line_item: &'a str,
}

impl Column<'_> {
    /// Every Canvas has these paths, whatever its domain is.
    pub(super) fn is_of_canvas(&self) -> bool {
        self.line_item.contains("/api/lti/courses/")
    }

    /// Fails only if a later attempt may succeed.
    pub(super) async fn read(&self) -> Result<ColumnGrade, RequestError> {
        let mut url = self.address("results")?;
        url.query_pairs_mut().append_pair("user_id", self.subject);
        let get = request(self.app, Method::GET, url).await?;
        let get = get.header(header::ACCEPT, "application/vnd.ims.lis.v2.resultcontainer+json");
        match send_with_token(self.app, (self.platform, RESULTS_SCOPE), get, SHORT_ANSWER_BYTES_MAX).await {
            Ok(answer) => Ok(grade_in(&answer.body, self.subject)),
            Err(error) if error.may_pass() => Err(error),
            Err(_) => Ok(ColumnGrade::Unknown),
        }
    }

    pub(super) async fn write(&self, grade: &GradeRecord, time: Timestamp) -> Result<(), RequestError> {
        let is_finished = grade.is_finished();
        let mut score = json!({
            "userId": self.subject,
            "timestamp": format!("{time:.3}"),
            "scoreGiven": grade.percent(),
            "scoreMaximum": 100,
            "activityProgress": if is_finished { "Completed" } else { "InProgress" },
            "gradingProgress": "FullyGraded",
        });
        if !self.is_of_canvas() {
            return self.post(&score).await;
        }
        // Each submission uses up one of the learner's attempts.
        let submits = is_finished && !watched::is_finished(grade.delivered_percent);
        // Despite its name, the second flag also protects our own earlier score. So it cannot always be set.
        score[CANVAS_SUBMISSION] =
            json!({"new_submission": submits, "prioritize_non_tool_grade": grade.has_other_grade});
        match self.post(&score).await {
            Err(RequestError::Status { status: StatusCode::UNPROCESSABLE_ENTITY, .. }) if submits => {
                score[CANVAS_SUBMISSION]["new_submission"] = false.into();
                self.post(&score).await
            }
            posted => posted,
        }
    }

    async fn post(&self, score: &Value) -> Result<(), RequestError> {
        let post = request(self.app, Method::POST, self.address("scores")?).await?;
        let post = post.header(header::CONTENT_TYPE, "application/vnd.ims.lis.v1.score+json").body(score.to_string());
        send_with_token(self.app, (self.platform, SCOPE), post, SHORT_ANSWER_BYTES_MAX).await.map(drop)
    }

    /// Moodle's addresses have a query, which has to stay at the end.
    fn address(&self, service: &str) -> Result<Url, RequestError> {
        let mut url = self.platform.address(self.line_item).ok_or(RequestError::Address)?;
        url.path_segments_mut().map_err(|()| RequestError::Address)?.pop_if_empty().push(service);
        Ok(url)
    }
}

/// Zero counts as empty, because a gradebook can fill it in for missing work.
pub fn grade_in(results: &Value, subject: &str) -> ColumnGrade {
    let Some(results) = results.as_array() else { return ColumnGrade::Unknown };
    let is_own = |result: &&Value| {
        result["userId"] == subject || result["userId"].as_u64().is_some_and(|id| subject.parse() == Ok(id))
    };
    let Some(result) = results.iter().find(is_own) else {
        // The platform has ignored the filter, so another page may have the result.
        return if results.is_empty() { ColumnGrade::Empty } else { ColumnGrade::Unknown };
    };
    let Some(score) = result["resultScore"].as_f64().filter(|score| *score > 0.0) else { return ColumnGrade::Empty };
    let percent = 100.0 * score / result["resultMaximum"].as_f64().unwrap_or(1.0);
    ColumnGrade::Percent((0..100).find(|whole| percent < f64::from(*whole) + 0.5).unwrap_or(100))
}
