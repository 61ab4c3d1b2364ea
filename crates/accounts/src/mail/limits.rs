//! Limits the mails that requests cause, so that nobody can flood a mailbox.

use jiff::{SignedDuration, Timestamp};
use moka::future::Cache;
use triton_api::{ProblemType, UserId};
use triton_http::{ApiError, ClientAddress};

/// Counting starts again after this time.
const PERIOD: SignedDuration = SignedDuration::from_hours(1);
const REMEMBERED_MAX: u64 = 100_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Counted {
    ResetsFrom(ClientAddress),
    ResetsOf(UserId),
    ConfirmationsOf(UserId),
    PasswordLinksOf(UserId),
    /// Administrators have no limit.
    InvitationsBy(UserId),
    AccountRequestsFrom(ClientAddress),
    AllAccountRequests,
}

impl Counted {
    fn max(self) -> u32 {
        match self {
            Self::ResetsOf(_) => 3,
            Self::ConfirmationsOf(_) | Self::PasswordLinksOf(_) | Self::AccountRequestsFrom(_) => 5,
            Self::ResetsFrom(_) => 30,
            Self::InvitationsBy(_) | Self::AllAccountRequests => 50,
        }
    }
}

/// Counts in the memory of this process.
#[derive(Debug)]
pub(crate) struct MailLimits(Cache<Counted, (Timestamp, u32)>);

impl Default for MailLimits {
    fn default() -> Self {
        Self(Cache::builder().max_capacity(REMEMBERED_MAX).time_to_live(PERIOD.unsigned_abs()).build())
    }
}

impl MailLimits {
    /// Counts a request. Returns an error if there were too many.
    pub(crate) async fn count(&self, counted: Counted, now: Timestamp) -> Result<(), ApiError> {
        let entry = self.0.entry(counted).and_upsert_with(|known| {
            let current = known.map(moka::Entry::into_value).filter(|(end, _)| *end > now);
            let (end, count) = current.unwrap_or((now + PERIOD, 0));
            std::future::ready((end, count.saturating_add(1)))
        });
        let (end, count) = entry.await.into_value();
        if count <= counted.max() {
            return Ok(());
        }
        let seconds = u32::try_from(now.duration_until(end).as_secs() + 1).unwrap_or(u32::MAX);
        let detail = match counted {
            Counted::AccountRequestsFrom(_) | Counted::AllAccountRequests => {
                "Too many accounts were requested. Try again in an hour."
            }
            _ => "Too many mails were requested. Try again in an hour.",
        };
        Err(ApiError::new(ProblemType::TooManyRequests, detail).with_retry_after_seconds(seconds))
    }
}
