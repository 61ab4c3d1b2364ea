//! Creates the first layout of a new installation, and corrects addresses at later starts.

use std::{collections::BTreeMap, time::Duration};

use futures_util::future::join_all;
use tokio::time::{Instant, timeout_at};
use triton_api::{
    NodeId, NodeUrl,
    rest::layout::{LayoutNode, LayoutRecord},
};
use triton_client::{Caller, ClientError, NodeClient};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::Stored,
};
use triton_records::RecordKey;

use super::{
    machines,
    reachability::{check_addresses, check_reachable},
};
use crate::{
    changes::staged::{WEIGHT_DEFAULT, ZONE_DEFAULT},
    cluster_records::Records,
    error::StartError,
    migration::transitions,
    settings::ClusterSettings,
};

/// The pause between two attempts to reach a node that does not answer yet.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// The longest wait for configured nodes if a layout exists: they may be down.
const LATER_START_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the layout record. The first start creates it from the configured nodes; later starts use it as it is. If
/// several processes start at once, one of them creates it. A process without configured nodes waits for that.
pub(crate) async fn load_or_create(
    records: &Records,
    caller: &Caller,
    settings: &ClusterSettings,
    is_alone: bool,
    nodes: &[NodeUrl],
) -> Result<LayoutRecord, StartError> {
    let deadline = Instant::now() + settings.bootstrap_timeout;
    loop {
        if let Some(known) = records.layout().await? {
            if known.value.has_tls() && !caller.has_secret() {
                return Err(StartError::TlsWithoutSecret);
            }
            return correct_addresses(records, caller, known, nodes).await;
        }
        match create(records, caller, settings, nodes).await {
            Ok(record) => return Ok(record),
            // Another process may have created the layout, and its record has not arrived here yet.
            Err(
                StartError::NodeInUse { .. } | StartError::NoNodes | StartError::Journal(JournalError::Conflict { .. }),
            ) if Instant::now() < deadline && !is_alone => tokio::time::sleep(RETRY_INTERVAL).await,
            Err(error) => return Err(error),
        }
    }
}

/// Creates the first layout and saves it.
async fn create(
    records: &Records,
    caller: &Caller,
    settings: &ClusterSettings,
    nodes: &[NodeUrl],
) -> Result<LayoutRecord, StartError> {
    let record = first_record(caller, settings, nodes).await?;
    let change = Change::new().put(RecordKey::layout(), Expect::Absent, &record)?;
    records.journal().commit(change).await?;
    let (nodes, replicas) = (record.current.nodes.len(), record.current.replicas);
    tracing::info!(nodes, replicas, "a new cluster is created");
    Ok(record)
}

/// Builds the first layout from the nodes at `urls`; all of them must answer. Nodes on loopback addresses get TLS only if
/// they demand it.
pub async fn first_record(
    caller: &Caller,
    settings: &ClusterSettings,
    urls: &[NodeUrl],
) -> Result<LayoutRecord, StartError> {
    if urls.is_empty() {
        return Err(StartError::NoNodes);
    }
    check_addresses(urls.iter())?;
    let deadline = Instant::now() + settings.bootstrap_timeout;
    let mut nodes = Vec::with_capacity(urls.len());
    let mut infos = BTreeMap::new();
    let greet = |url| NodeClient::greet(caller, url, caller.encrypts_new_node(url));
    for (url, answer) in urls.iter().zip(ask_all(urls, deadline, greet).await) {
        let (info, tls) =
            answer.map_err(|source| StartError::NoAnswer { url: url.clone(), source: Box::new(source) })?;
        if let Some(epoch) = info.epoch {
            return Err(StartError::NodeInUse { url: url.clone(), epoch });
        }
        let zone = ZONE_DEFAULT.to_owned();
        nodes.push(LayoutNode { tls, ..LayoutNode::active(info.id, url.clone(), zone, WEIGHT_DEFAULT) });
        infos.insert(info.id, info);
    }
    let located = machines::locate(&nodes.iter().collect::<Vec<_>>(), &infos);
    Ok(LayoutRecord::settled(triton_placement::build::first(machines::named(&nodes, &located), settings.replicas)?))
}

/// Asks all nodes at once, each until it answers or the deadline passes.
async fn ask_all<'a, T, F: Future<Output = Result<T, ClientError>>>(
    urls: &'a [NodeUrl],
    deadline: Instant,
    ask: impl Fn(&'a NodeUrl) -> F + Copy,
) -> Vec<Result<T, ClientError>> {
    let answer = |url: &'a NodeUrl| async move {
        let mut last = ClientError::Timeout { url: url.to_string() };
        while Instant::now() < deadline {
            match timeout_at(deadline, ask(url)).await {
                Ok(Ok(answer)) => return Ok(answer),
                Ok(Err(error)) => last = error,
                Err(_) => break,
            }
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
        Err(last)
    };
    join_all(urls.iter().map(answer)).await
}

/// Uses the existing record, but corrects the addresses of known nodes, for example after the port of an embedded node
/// was changed.
async fn correct_addresses(
    records: &Records,
    caller: &Caller,
    known: Stored<LayoutRecord>,
    urls: &[NodeUrl],
) -> Result<LayoutRecord, StartError> {
    let mut moved: Vec<(NodeId, NodeUrl)> = Vec::new();
    // Any node may answer at an address, so all are asked with TLS if one has it.
    let tls = known.value.has_tls();
    let info = |url| async move { NodeClient::new(caller.clone(), NodeUrl::clone(url)).with_tls(tls).info().await };
    for (url, answer) in urls.iter().zip(ask_all(urls, Instant::now() + LATER_START_TIMEOUT, info).await) {
        match answer.map(|info| (info.id, known.value.node(info.id))) {
            Ok((id, Some(node))) if node.url != *url => moved.push((id, url.clone())),
            Ok((_, Some(_))) => {}
            Ok((id, None)) => {
                tracing::warn!(
                    node.id = %id, %url,
                    "a configured node is not part of the cluster: add it with `tritonctl node add`"
                );
            }
            Err(error) => tracing::warn!(%url, %error, "a configured node does not answer"),
        }
    }
    let Some(mut record) = transitions::with_node_addresses(&known.value, &moved) else { return Ok(known.value) };
    // A single server that grows into a cluster moves its own node from a loopback address to the network.
    let was_local = |id| known.value.node(id).is_some_and(|node| node.url.is_local());
    for node in std::iter::once(&mut record.current).chain(&mut record.next).flat_map(|layout| &mut layout.nodes) {
        node.tls |= was_local(node.id) && caller.encrypts_new_node(&node.url);
    }
    // The service may have been started without `--node-listen`. Nodes on other machines then cannot reach its node.
    if moved.iter().any(|(_, url)| url.is_local()) {
        check_reachable(&record.write_layout().nodes)?;
    }
    for (id, url) in &moved {
        tracing::warn!(
            node.id = %id, %url, epoch = %record.write_epoch(),
            "a node has a new address: the layout is corrected"
        );
    }
    let change = Change::new().put(RecordKey::layout(), Expect::At(known.revision), &record)?;
    let change = match records.migration().await? {
        Some(Stored { value, revision }) => {
            change.put(RecordKey::migration(), Expect::At(revision), &value.with_epochs_of(&record))?
        }
        None => change,
    };
    match records.journal().commit(change).await {
        Ok(_) => Ok(record),
        // Continue with the existing record; the next start tries again.
        Err(error) if error.is_outage() || matches!(error, JournalError::Conflict { .. }) => {
            tracing::warn!(%error, "the new addresses of the nodes could not be saved: the next start tries again");
            Ok(known.value)
        }
        Err(error) => Err(error.into()),
    }
}
