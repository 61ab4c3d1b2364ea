//! The steps of a removal that concern the account, and the person's name in the list of changes.

use serde_json::Value;
use triton_api::{
    UserId,
    rest::{
        account::{UserPatch, folded_name, route},
        activity::REMOVED_PERSON,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::RecordKey;

use crate::{
    Accounts, AuditDetail, Identity,
    people::users,
    records::{InvitationRecord, UserRecord},
    routes::invitation_routes::INVITATIONS_MAX,
};

/// The number of saved changes that one commit rewrites.
const ACTIVITIES_PER_CHANGE: usize = 100;

impl Accounts {
    /// Disables a person, so that they add nothing while they are being removed.
    ///
    /// # Errors
    /// A conflict for the only administrator.
    pub async fn begin_removal(&self, caller: &Identity, id: UserId) -> Result<UserRecord, ApiError> {
        caller.require_admin()?;
        users::edit(self, id, UserPatch { disabled: Some(true), ..UserPatch::default() }).await
    }

    /// Deletes a person, and notes this in the list of changes.
    pub async fn finish_removal(&self, caller: &Identity, user: &UserRecord, erase_name: bool) -> Result<(), ApiError> {
        caller.require_admin()?;
        // The name goes first, because only the account tells it to a repeated request.
        if erase_name {
            self.erase_name(user).await?;
        }
        if let Some(address) = &user.email {
            self.delete_requests_from(address).await?;
        }
        users::delete(self, user.id).await?;
        let name = (!erase_name).then(|| AuditDetail::new(&user.name));
        self.audit(caller, "DELETE", &route::USER.replace("{id}", &user.id.to_string()), None, name.as_ref()).await;
        if erase_name && caller.user_id() == Some(user.id) {
            self.erase_name(user).await?;
        }
        Ok(())
    }

    /// Deletes the open request for an account, and the invitations that earlier ones have become.
    async fn delete_requests_from(&self, address: &str) -> Result<(), ApiError> {
        self.journal().commit(Change::new().delete(RecordKey::account_request(address), Expect::Anything)).await?;
        for (key, invitation) in self.store().list::<InvitationRecord>("invitation/", INVITATIONS_MAX).await? {
            if invitation.value.requester.is_some_and(|requester| requester.email.eq_ignore_ascii_case(address)) {
                self.journal().commit(Change::new().delete(key, Expect::Anything)).await?;
            }
        }
        Ok(())
    }

    /// Edits the records as JSON, which keeps the fields and kinds of newer versions.
    async fn erase_name(&self, user: &UserRecord) -> Result<(), ApiError> {
        let all = self.store().list::<Value>("activity/", u32::MAX).await?;
        let named = all.into_iter().filter(|(_, activity)| without_name(&activity.value, user).is_some());
        let keys: Vec<RecordKey> = named.map(|(key, _)| key).collect();
        for keys in keys.chunks(ACTIVITIES_PER_CHANGE) {
            decide(self.journal(), || async {
                let mut change = None::<Change>;
                for key in keys {
                    let Some(Stored { value, revision }) = self.store().get::<Value>(key).await? else { continue };
                    if let Some(erased) = without_name(&value, user) {
                        change = Some(change.unwrap_or_default().put(key.clone(), Expect::At(revision), &erased)?);
                    }
                }
                Ok::<_, ApiError>(((), change))
            })
            .await?;
        }
        Ok(())
    }
}

/// A saved change without the person's name. `None` if it does not have the name.
fn without_name(activity: &Value, user: &UserRecord) -> Option<Value> {
    let text = |field: &str| activity.get(field).and_then(Value::as_str);
    // Other details are roles, audiences and groups, which may be spelled like a person.
    let detail_is_name = matches!(
        (text("kind"), text("event")),
        (Some("invitation-accepted" | "person-removed" | "person-changed"), None) | (_, Some("owner-changed"))
    );
    let mut erased = activity.as_object()?.clone();
    if text("who_id") == Some(user.id.to_string().as_str()) {
        erased.insert("who".to_owned(), REMOVED_PERSON.into());
    }
    if detail_is_name && text("detail").is_some_and(|detail| folded_name(detail) == folded_name(&user.name)) {
        erased.insert("detail".to_owned(), Value::Null);
    }
    Some(Value::Object(erased)).filter(|erased| erased != activity)
}
