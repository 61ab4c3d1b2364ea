//! Puts mails about new notices into the outbox. Only the leader runs this.
//!
//! It cuts the stream of notices into windows, and goes through the people who want mail, a few at a time. Each commit has
//! their mails and the progress, so nobody gets a window twice, and the outbox stays small.

use std::{collections::HashSet, time::Duration};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::{UserId, rest::mail::MailNotices};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect},
    store::{NoticeMark, NoticeWindow},
};
use triton_records::{NoticeKind, OutboxRecord, Recipient, RecordKey};

use super::reading;
use crate::{
    base::catalogue::Catalogue,
    base::watermark::Standing,
    messages::{Messages, mail, outbox::WAITING_MAX},
};

const ROUND_INTERVAL: Duration = Duration::from_secs(5);
/// The time without further notices after which a window ends.
const QUIET_MS: i64 = 10_000;
/// Older notices are no longer worth a mail, as after a long outage.
const AGE_MAX: SignedDuration = SignedDuration::from_hours(48);
/// The daily mails go out at this second of the day, in UTC.
const DAILY_AT_SECONDS: i64 = 15 * 60 * 60;
/// The number of mails in one commit. The next ones wait until these were tried, so a password link never waits long.
const MAILS_PER_CHANGE: u32 = 20;

/// The ways in which notices are bundled into mails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Round {
    /// Notices that somebody may be waiting for.
    Urgent,
    /// Notices about videos, which often come in dozens.
    Videos,
    Daily,
}

/// The progress of one kind of round.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Progress {
    /// The end of the last window.
    mark: NoticeMark,
    /// The window whose mails are being queued, and the last person who has one.
    open: Option<(NoticeWindow, Option<UserId>)>,
}

pub(crate) struct NoticeMailer {
    app: Messages,
    /// The people who remain in the open window of each round, the next one last.
    remaining: [Option<Vec<UserId>>; 3],
    has_started: bool,
}

impl BackgroundWork for NoticeMailer {
    const NAME: &'static str = "mail notices";

    async fn wait(&mut self) {
        if std::mem::replace(&mut self.has_started, true) {
            let is_busy = self.remaining.iter().any(Option::is_some);
            sleep(if is_busy { ROUND_INTERVAL.min(Duration::from_secs(1)) } else { ROUND_INTERVAL }).await;
        }
    }

    async fn work(&mut self, stop: &CancellationToken) {
        // A closed site may have recipients who were removed.
        if !mail::sends_notices(&self.app)
            || !matches!(self.app.gate.standing(&self.app.store).await, Ok(Standing::Open))
        {
            return;
        }
        for round in [Round::Urgent, Round::Videos, Round::Daily] {
            if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(self.advance(round))).await {
                tracing::warn!(?error, "cannot queue mails about notices; the next round tries again");
            }
        }
    }
}

impl NoticeMailer {
    pub(crate) fn new(app: Messages) -> Self {
        Self { app, remaining: [None, None, None], has_started: false }
    }

    async fn advance(&mut self, round: Round) -> Result<(), ApiError> {
        let (app, key) = (&self.app, RecordKey::notice_mails(round.name()));
        let now = NoticeMark { revision: app.store.revision().await?.get().cast_signed(), at: self.app.now() };
        let stored = app.store.get::<Progress>(&key).await?;
        let expect = Expect::unchanged(stored.as_ref());
        let Some(Progress { mark, open }) = stored.map(|stored| stored.value) else {
            app.journal.commit(Change::new().put(key, expect, &Progress { mark: now, open: None })?).await?;
            return Ok(());
        };
        let is_open = open.is_some();
        let next = NoticeWindow { floor: now.at - AGE_MAX, after: Some(mark), until: now, kinds: round.kinds() };
        let (window, mut last) = open.unwrap_or((next, None));
        if !is_open && !round.closes(app, &window, mark.at).await? {
            return Ok(());
        }
        let (waiting, untried) = app.store.waiting_messages(OutboxRecord::MAIL).await?;
        if untried >= MAILS_PER_CHANGE || waiting >= WAITING_MAX / 2 {
            return Ok(());
        }
        // After an error, the list is made again from the committed progress.
        let mut people = match self.remaining[round as usize].take() {
            Some(people) => people,
            None => round.candidates(app, &window, last).await?,
        };
        let (mut change, mut mails) = (Change::new(), 0);
        while mails < MAILS_PER_CHANGE
            && let Some(person) = people.pop()
        {
            last = Some(person);
            let Some(identity) = app.accounts.identity_of(person).await? else { continue };
            if !reading::within(app, &identity, &window, Catalogue::english()).await?.is_empty() {
                change = change.with_message(&mail::notices_letter(person, &window, self.app.now()))?;
                mails += 1;
            }
        }
        let progress = Progress { mark: window.until, open: (!people.is_empty()).then_some((window, last)) };
        app.journal.commit(change.put(key, expect, &progress)?).await?;
        self.remaining[round as usize] = (!people.is_empty()).then_some(people);
        Ok(())
    }
}

impl Round {
    fn name(self) -> &'static str {
        match self {
            Self::Urgent => "urgent",
            Self::Videos => "videos",
            Self::Daily => "daily",
        }
    }

    /// A reminder has a mail of its own.
    fn kinds(self) -> Vec<NoticeKind> {
        use NoticeKind::{
            AccountRequest, Assignment, AssignmentDue, Broadcast, Deletion, Due, Failed, Feedback, HandIn, Lost,
            NewVideo, Question, Reply, Report, Shared, Takedown, Warning,
        };
        match self {
            Self::Urgent => {
                vec![Broadcast, Question, Reply, Feedback, Due, Assignment, AssignmentDue, Deletion, Takedown, Warning]
            }
            Self::Videos => vec![NewVideo, Shared, HandIn, Failed, Lost, Report, AccountRequest],
            Self::Daily => [Self::Urgent.kinds(), Self::Videos.kinds()].concat(),
        }
    }

    /// Returns true if the window should end now.
    async fn closes(self, app: &Messages, window: &NoticeWindow, began_at: Timestamp) -> Result<bool, ApiError> {
        let day = |time: Timestamp| (time.as_second() - DAILY_AT_SECONDS).div_euclid(24 * 60 * 60);
        let wait_max_ms = match self {
            Self::Daily => return Ok(day(window.until.at) > day(began_at)),
            Self::Urgent => 60_000,
            Self::Videos => 30 * 60_000,
        };
        let (now_ms, recipients) = (window.until.at.as_millisecond(), app.store.notice_recipients(window).await?);
        if recipients.iter().any(|(_, first_ms, _)| first_ms + wait_max_ms <= now_ms) {
            return Ok(true);
        }
        for (recipient, _, last_ms) in &recipients {
            let course = recipient.strip_prefix("c:").and_then(|id| id.parse().ok()).filter(|_| self == Self::Videos);
            if last_ms + QUIET_MS > now_ms {
                return Ok(false);
            }
            if let Some(id) = course
                && app.store.awaits_videos(id).await?
            {
                return Ok(false);
            }
        }
        Ok(!recipients.is_empty())
    }

    /// The people after `last` who want such mails and may have a notice in the window, in descending order.
    async fn candidates(
        self,
        app: &Messages,
        window: &NoticeWindow,
        last: Option<UserId>,
    ) -> Result<Vec<UserId>, ApiError> {
        let recipients: HashSet<String> =
            app.store.notice_recipients(window).await?.into_iter().map(|one| one.0).collect();
        let has = |prefix: &str| recipients.iter().any(|recipient| recipient.starts_with(prefix));
        let (has_audience, has_staff) = (has("c:") || has("g:") || has("f:"), has("m:") || has("v:") || has("admins"));
        let wanted = if self == Self::Daily { MailNotices::Daily } else { MailNotices::AtOnce };
        let is_candidate = |&(id, is_viewer): &(UserId, bool)| {
            let is_named = recipients.contains(&Recipient::Person(id).to_string());
            Some(id) > last && (is_named || has_audience || (has_staff && !is_viewer))
        };
        let readers = app.store.mail_readers(wanted).await?;
        let mut people: Vec<UserId> = readers.into_iter().filter(is_candidate).map(|(id, _)| id).collect();
        people.sort_unstable_by(|first, second| second.cmp(first));
        Ok(people)
    }
}
