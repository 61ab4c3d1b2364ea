//! The names that administrators give to machines.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use triton_api::{NodeId, ProblemType, UnknownFields, rest::health::MACHINE_NAME_CHARS_MAX};
use triton_cluster::{Cluster, ClusterError};
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::RecordKey;

use super::hosts;
use crate::operation::Operations;

/// The record of the names. They belong to nodes, because the address of a machine can change.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct MachineNames {
    pub(super) names: BTreeMap<NodeId, String>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

/// Names the machine of a node, and forgets the names of nodes that have left. An empty name removes the name.
pub(super) async fn rename(app: &Operations, cluster: &Cluster, id: NodeId, name: &str) -> Result<(), ApiError> {
    if name.chars().count() > MACHINE_NAME_CHARS_MAX || name.chars().any(char::is_control) {
        let detail = format!("The name of a machine is one line of at most {MACHINE_NAME_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let name = name.trim();
    let hosts = hosts::of(&cluster.nodes().await?).await;
    let machine = &hosts.get(&id).ok_or(ClusterError::UnknownNode(id))?.machine;
    decide(&*app.journal, || async {
        let stored = app.store.get::<MachineNames>(&RecordKey::machine_names()).await?;
        let expect = stored.as_ref().map_or(Expect::Absent, |stored| Expect::At(stored.revision));
        let mut record = stored.map_or_default(|stored| stored.value);
        record.names.retain(|id, _| hosts.get(id).is_some_and(|host| host.machine != *machine));
        let nodes = hosts.iter().filter(|(_, host)| host.machine == *machine && !name.is_empty());
        record.names.extend(nodes.map(|(id, _)| (*id, name.to_owned())));
        Ok(((), Some(Change::new().put(RecordKey::machine_names(), expect, &record)?)))
    })
    .await
}
