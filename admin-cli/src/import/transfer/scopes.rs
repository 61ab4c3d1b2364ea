//! Checks the scopes of an API token before the first upload.

use triton_api::{
    ProblemType,
    rest::{account::Role, collection::NewCollection, library::FileIdentity},
};
use triton_client::ClientError;

use super::Transfer;
use crate::failure::Failure;

impl Transfer<'_> {
    /// A token cannot list its own scopes, so this sends one request for each that changes nothing.
    pub(super) async fn check_scopes(&mut self, needs_manage: bool) -> Result<(), Failure> {
        let Some(user) = &self.user else { return Ok(()) };
        if user.role == Role::Viewer {
            return Err(Failure::Failed("You may not upload videos. An administrator can change that.".to_owned()));
        }
        let client = &self.session.client;
        let can_read = is_allowed(client.watch_history().await);
        let can_upload = is_allowed(client.find_file(&FileIdentity { len_bytes: 1, part_hashes: Vec::new() }).await);
        // The server checks the scope first, and then refuses the empty title.
        self.can_manage = is_allowed(client.create_collection(&NewCollection::default()).await);
        let scopes = [("`read`", can_read), ("`upload`", can_upload), ("`manage`", self.can_manage)];
        let missing: Vec<&str> = scopes.into_iter().filter(|(_, is_given)| !is_given).map(|(name, _)| name).collect();
        if missing.is_empty() {
            return Ok(());
        }
        let problem = format!(
            "The API token lacks {}. Use one with the scopes read, upload and manage, or `tritonctl login NAME`.",
            missing.join(" and ")
        );
        if !can_upload || (needs_manage && !self.can_manage && !self.report.dry_run) {
            return Err(Failure::Failed(format!("{problem} Nothing was imported.")));
        }
        let warning = format!("{problem} Otherwise, videos that are already there may be uploaded again.");
        self.note(&warning);
        self.report.remarks.note("API token", warning);
        Ok(())
    }
}

/// Other errors are left to the import, which retries or reports them.
fn is_allowed<T>(answer: Result<T, ClientError>) -> bool {
    answer.err().and_then(|error| error.problem_type()) != Some(ProblemType::Forbidden)
}
