//! The requests of visitors for an account.
//!
//! Anybody can send one with any address. So a request looks at no account, sends no mail to the address, and hashes no password.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use triton_api::{
    AccountRequestId, ProblemType,
    rest::taking_part::{AccountRequest, MESSAGE_CHARS_MAX, NewAccountRequest},
};
use triton_http::{ApiError, ClientAddress};
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::StoreError,
};
use triton_records::{NoticeEntry, NoticeKind, Recipient, RecordKey};

use super::names::checked_visible_name;
use crate::{
    Accounts,
    mail::{self, limits::Counted},
    secrets,
};

const OPEN_MAX: u32 = 200;
/// So one client cannot fill the list.
const OPEN_PER_CLIENT_MAX: usize = 10;
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);
/// A request that follows an open one within this time causes no notice. Otherwise, a flood would fill the administrators' mailboxes.
const QUIET_FOR: SignedDuration = SignedDuration::from_hours(1);

#[derive(Debug, Serialize, Deserialize)]
struct RequestRecord {
    /// The version of this shape.
    v: u32,
    #[serde(flatten)]
    request: AccountRequest,
    expires_at: Timestamp,
    /// A hash of the sender's network.
    #[serde(default)]
    client: String,
}

impl Accounts {
    /// The requests that wait for an administrator, the oldest first.
    pub async fn account_requests(&self) -> Result<Vec<AccountRequest>, StoreError> {
        Ok(self.open_requests().await?.into_iter().map(|record| record.request).collect())
    }

    async fn open_requests(&self) -> Result<Vec<RequestRecord>, StoreError> {
        // Several web services can exceed the limit together.
        let stored = self.store().list::<RequestRecord>("account-request/", 2 * OPEN_MAX).await?;
        let mut open: Vec<RequestRecord> = stored.into_iter().map(|(_, record)| record.value).collect();
        open.retain(|record| record.expires_at > self.now());
        open.sort_by_key(|record| record.request.created_at);
        Ok(open)
    }

    /// The request with this e-mail address, even an expired one.
    pub async fn account_request_of(&self, address: &str) -> Result<Option<AccountRequest>, StoreError> {
        let stored = self.store().get::<RequestRecord>(&RecordKey::account_request(address)).await?;
        Ok(stored.map(|record| record.value.request))
    }

    /// A second request with the same address gets the same answer, and changes nothing.
    pub(crate) async fn request_account(&self, client: ClientAddress, new: NewAccountRequest) -> Result<(), ApiError> {
        if !self.takes_account_requests().await? {
            return Err(ApiError::new(ProblemType::Forbidden, "This site takes no requests for accounts."));
        }
        let now = self.now();
        let network = secrets::hash(&client.network().to_string());
        let record = RequestRecord { v: 1, request: checked(new, now)?, expires_at: now + KEPT_FOR, client: network };
        self.mail_limits().count(Counted::AccountRequestsFrom(client.network()), now).await?;
        self.mail_limits().count(Counted::AllAccountRequests, now).await?;
        // The limits above also bound the queue for this lock.
        let _counting = self.new_request_lock().lock().await;
        let open = self.open_requests().await?;
        let of_client = open.iter().filter(|other| other.client == record.client).count();
        if open.len() >= OPEN_MAX as usize || of_client >= OPEN_PER_CLIENT_MAX {
            let detail = "Too many requests are waiting for an administrator. Try again in a few days.";
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        let is_announced = open.last().is_none_or(|latest| latest.request.created_at + QUIET_FOR <= now);
        let key = RecordKey::account_request(&record.request.email);
        decide(self.journal(), || async {
            let stored = self.store().get::<RequestRecord>(&key).await?;
            if stored.as_ref().is_some_and(|stored| stored.value.expires_at > now) {
                return Ok(((), None));
            }
            let notice =
                is_announced.then(|| NoticeEntry::new(NoticeKind::AccountRequest, [Recipient::Administrators], now));
            let change = Change::new().put(key.clone(), Expect::unchanged(stored.as_ref()), &record)?;
            Ok::<_, ApiError>(((), Some(change.with_notices(Vec::from_iter(notice), now)?)))
        })
        .await
    }

    async fn takes_account_requests(&self) -> Result<bool, ApiError> {
        let settings = self.store().get::<Value>(&RecordKey::site_settings()).await?;
        Ok(settings.is_some_and(|settings| settings.value["allow_account_requests"] == true)
            && self.is_protected().await?)
    }
}

fn checked(new: NewAccountRequest, now: Timestamp) -> Result<AccountRequest, ApiError> {
    mail::check_address(&new.email)?;
    if new.message.chars().count() > MESSAGE_CHARS_MAX {
        let detail = format!("The message can have at most {MESSAGE_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok(AccountRequest {
        id: AccountRequestId::generate(),
        name: checked_visible_name(&new.name, "name")?,
        email: new.email,
        message: new.message.trim().to_owned(),
        created_at: now,
        existing_account: None,
    })
}
