//! Renames and deletes groups for administrators. The web service runs these changes as tasks.

use triton_api::rest::account::Group;
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect};
use triton_records::GroupChange;

use super::{check_settled, conflict, find, group_references, key, note, rename};
use crate::{Accounts, Identity, people::names::cleaned_group};

impl Accounts {
    /// The group as it would be with the typed name. This changes nothing.
    pub async fn preview_renaming(&self, old: &str, typed: &str) -> Result<Group, ApiError> {
        self.between_years().await?;
        Ok(Group { name: cleaned_group(typed)?, ..find(self, old).await? })
    }

    /// Makes a change, or finishes an interrupted one.
    pub async fn change_group(&self, caller: &Identity, name: &str, change: &GroupChange) -> Result<(), ApiError> {
        caller.require_admin()?;
        let accounts = &self.between_years().await?;
        let group = find(accounts, name).await?;
        let free_name = || accounts.journal().commit(Change::new().delete(key(name), Expect::Anything));
        match change {
            GroupChange::Rename { to } => {
                rename(accounts, &group, to).await?;
                free_name().await?;
                note(accounts, caller, "group-renamed", &format!("{name} → {to}")).await;
            }
            GroupChange::Delete => {
                check_settled(accounts, name).await?;
                if let Some(member) = accounts.members_of(name).await?.first() {
                    let detail = format!("The group still has members, such as {}. Take them out first.", member.name);
                    return Err(conflict(detail));
                }
                group_references::remove(accounts, name).await?;
                free_name().await?;
                note(accounts, caller, "group-deleted", name).await;
            }
            GroupChange::EndShares => {
                check_settled(accounts, name).await?;
                if group.members > 0 {
                    return Err(conflict(format!("The group \"{name}\" has members. Take them out first.")));
                }
                group_references::end_shares(accounts, name).await?;
                note(accounts, caller, "group-shares-ended", name).await;
            }
        }
        Ok(())
    }
}
