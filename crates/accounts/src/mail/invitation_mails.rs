//! Tells what has become of the mail of an invitation.
//!
//! Only a success is recorded. A mail that has left the outbox in any other way has failed: it was refused, has expired, or was
//! lost in a restore.

use triton_api::{InvitationId, rest::mail::MailState};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{StoreError, Stored},
};
use triton_records::{OutboxRecord, RecordKey};

use crate::{Accounts, records::InvitationRecord};

impl Accounts {
    /// Records that the mail server has accepted an invitation. Call this before the mail leaves the outbox.
    pub async fn record_mailed_invitation(&self, id: InvitationId) -> Result<(), ApiError> {
        let key = RecordKey::invitation(id);
        decide(self.journal(), || async {
            let Some(Stored { value, revision }) = self.store().get::<InvitationRecord>(&key).await? else {
                return Ok(((), None));
            };
            let mailed = InvitationRecord { is_mailed: true, ..value };
            Ok(((), Some(Change::new().put(key.clone(), Expect::At(revision), &mailed)?)))
        })
        .await
    }

    /// `None` for an invitation without a mail.
    pub(crate) async fn mail_state_of(&self, invitation: &InvitationRecord) -> Result<Option<MailState>, StoreError> {
        let Some(mail_id) = &invitation.mail_id else { return Ok(None) };
        let queued = self.store().get::<OutboxRecord>(&RecordKey::outbox(OutboxRecord::MAIL, mail_id)).await?;
        // The mail may have been sent since the caller read the invitation.
        let present = self.store().get::<InvitationRecord>(&RecordKey::invitation(invitation.id)).await?;
        Ok(Some(match queued {
            _ if present.is_some_and(|present| present.value.is_mailed) => MailState::Sent,
            Some(mail) if mail.value.attempts == 0 => MailState::Waiting,
            _ => MailState::Failed,
        }))
    }
}
